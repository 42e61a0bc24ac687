/** Starts three Restate nodes on this machine, tells one of the stories in `demo/` on them, and removes them again. */
import { parseArgs } from 'node:util'
import { type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { showDashboard } from './demo/dashboard.ts'
import { showReleases } from './demo/releases.ts'
import { bold, dim, openTerminal, say } from './demo/terminal.ts'
import { reportFile, showThreeUses } from './demo/three-uses.ts'

const { values: options } = parseArgs({
  options: {
    keep: { type: 'boolean', default: false },
    releases: { type: 'boolean', default: false },
    dashboard: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
})
if (options.help) {
  console.log(`npm run demo                    show a gate, a custom rule and an audit on a local cluster
npm run demo -- --releases      refuse one bad release of a service, and roll back another
npm run demo -- --keep          keep the cluster running until Ctrl-C
npm run demo -- --dashboard     show the cluster in the browser while a node fails`)
  process.exit()
}
const interruption = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => interruption.abort(signal))

const main = async (): Promise<void> => {
  const { signal } = interruption
  say(bold('restate-preflight on a real Restate cluster'))
  say(dim('   Starting three nodes on this machine …'))
  await using terminal = await openTerminal(signal)
  await using cluster = await startCluster({ driver: 'processes', nodes: 3, clusterName: 'demo', signal })
  await using resources = new AsyncDisposableStack()
  if (options.dashboard) return await showDashboard(cluster, terminal)
  if (options.releases) await showReleases(cluster, terminal)
  else await showThreeUses(cluster, terminal, resources)
  say(`\n${bold('Done')} in ${process.uptime().toFixed(0)} s. For more, run: npm run demo -- --help`)
  if (!options.releases) say(`The last report as a page:  ${reportFile}`)
  say('To check your own cluster:  npx restate-preflight check -s HOST:5122')
  if (options.keep) await keep(cluster)
}

/** Keeps the cluster running until Ctrl-C. */
const keep = async (cluster: LocalCluster): Promise<void> => {
  for (const node of cluster.nodes) if (!node.running) await node.start()
  await cluster.waitUntilServing({ settled: true })
  say('\nThe cluster runs until you press Ctrl-C. Addresses:')
  for (const node of cluster.nodes)
    say(
      `   ${node.name}  ${node.address}   PID ${node.pid}   admin ${node.adminUrl}   ingress ${node.ingressUrl}`,
    )
  say(`Try:  npx restate-preflight status -s ${cluster.addresses[0] ?? ''}`)
  await new Promise<void>((resolve) => {
    interruption.signal.addEventListener('abort', () => resolve(), { once: true })
    const alive = setInterval(() => {}, 60_000)
    interruption.signal.addEventListener('abort', () => clearInterval(alive), { once: true })
  })
  say('\nStopping the cluster.')
}

try {
  await main()
} catch (error) {
  if (!interruption.signal.aborted) {
    console.error(`\nThe demo failed: ${error instanceof Error ? error.message : String(error)}`)
    process.exitCode = 1
  }
}
if (interruption.signal.aborted && !options.keep && !options.dashboard)
  process.exitCode = interruption.signal.reason === 'SIGTERM' ? 143 : 130
