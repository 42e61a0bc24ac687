/**
 * A demo on a real cluster: starts three Restate nodes on this machine, takes them through their lifecycle, and shows the output of
 * restate-preflight at each step. Removes everything at the end, unless `--keep` is set. With `--dashboard`, it serves the dashboard
 * instead, while one node dies and comes back again and again.
 */
import { mkdtempDisposable, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import {
  developerAt,
  restateBinary,
  serveServices,
  startCluster,
  type LocalCluster,
} from '@restate-preflight/local-cluster'
import { cliPath } from '@restate-preflight/local-cluster/harness'
import { service, TerminalError } from '@restatedev/restate-sdk'
import { execa } from 'execa'

const { values: options } = parseArgs({
  options: {
    keep: { type: 'boolean', default: false },
    dashboard: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
})
if (options.help) {
  console.log(`npm run demo                    take a local cluster through its lifecycle, then remove it
npm run demo -- --keep          keep the cluster running until Ctrl-C
npm run demo -- --dashboard     show the cluster in the browser while a node fails`)
  process.exit()
}
const interruption = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => interruption.abort(signal))

const bold = (text: string): string => (process.stdout.isTTY ? `\u001b[1m${text}\u001b[0m` : text)
const dim = (text: string): string => (process.stdout.isTTY ? `\u001b[2m${text}\u001b[0m` : text)
const say = (text = ''): void => void process.stdout.write(`${text}\n`)

let step = 0
const showStep = (title: string, ...lines: readonly string[]): void => {
  say(`\n${bold(`${++step}.  ${title}`)}`)
  for (const line of lines) say(dim(`   ${line}`))
  say()
}

/** Runs the CLI like a user, and shows its output. A non-zero exit code can be expected. */
const preflight = (...args: readonly string[]): Promise<number> => run('restate-preflight', ...args)

/** The working directory of the commands, which is also on their path. */
await using scratch = await mkdtempDisposable(join(tmpdir(), 'restate-preflight-demo-'))
await symlink(cliPath, join(scratch.path, 'restate-preflight'))

const run = async (program: string, ...args: readonly string[]): Promise<number> => {
  say(dim(`$ ${program} ${args.join(' ')}`))
  const { exitCode = 70 } = await execa(program, args, {
    cwd: scratch.path,
    env: {
      PATH: [scratch.path, dirname(process.execPath), dirname(restateBinary()), process.env['PATH']].join(
        delimiter,
      ),
    },
    stdio: 'inherit',
    reject: false,
    cancelSignal: interruption.signal,
  })
  interruption.signal.throwIfAborted()
  say(dim(`(exit code ${exitCode})`))
  return exitCode
}

const expectExit = (expected: number, actual: number): void => {
  if (actual !== expected) throw new Error(`expected exit code ${expected}, got ${actual}`)
}

const story = async (cluster: LocalCluster): Promise<void> => {
  const [address = ''] = cluster.addresses
  const all = cluster.addresses.join(',')
  showStep(
    'Three nodes are running, but the cluster is not provisioned.',
    'The report explains this state and shows the next command.',
  )
  expectExit(1, await preflight('check', '-s', all))

  showStep(
    'The cluster is provisioned and takes a few seconds to bootstrap.',
    '`wait` shows what is still pending and exits when the cluster is ready.',
  )
  await cluster.provision()
  expectExit(0, await preflight('wait', '--for', 'serving', '-s', address))

  showStep('The cluster is ready. One address is enough, because the other nodes are discovered.')
  await cluster.waitUntilServing({ settled: true })
  expectExit(0, await preflight('check', '-s', address))

  showStep(
    'The metadata store is examined on each of its members.',
    'A quorum would hide a member that is slow or behind.',
  )
  expectExit(0, await preflight('status', '--metadata', '-s', address))

  showStep('An audit adds the checks that are too costly for every run.')
  expectExit(0, await preflight('check', 'audit', '-s', address))

  await releases(cluster)

  const victim = cluster.node('n3')
  showStep('One node is killed with kill -9.', 'The report shows the problem, its impact, and what to do.')
  await victim.kill()
  expectExit(1, await preflight('check', '-s', address))

  showStep('The node is started again.')
  await victim.start()
  expectExit(0, await preflight('wait', '--for', 'serving', '-s', address))
  await cluster.waitUntilServing({ settled: true })
  expectExit(0, await preflight('check', '-s', address, '-q'))
}

const works = async (): Promise<void> => undefined
const serveCart = (handlers: Readonly<Record<string, typeof works>>) =>
  serveServices([service({ name: 'Cart', handlers })])

/** Afterwards, the calls and deployments are removed again, because their endpoints stop. */
const releases = async (cluster: LocalCluster): Promise<void> => {
  showStep(
    'The service Cart has scheduled calls, and its next version removes their handler.',
    'Restate would accept this version. `can-i register` needs only the Admin API to refuse it.',
  )
  const node = cluster.node('n1')
  const developer = developerAt(node)
  await using current = await serveCart({ add: works, expire: works })
  await using incomplete = await serveCart({ add: works })
  const deployments = [await developer.register(current)]
  const calls = await Promise.all(['2d', '4d', '6d'].map((delay) => developer.send('Cart/expire', { delay })))
  const callCart = async (): Promise<void> => {
    for (let count = 0; count < 60; count++) await developer.call('Cart/add').catch(() => undefined)
  }
  await callCart()
  expectExit(5, await preflight('can-i', 'register', incomplete.uri, '--admin-url', node.adminUrl))

  showStep(
    'Another version keeps the handler and is registered, but it fails a third of the calls to Cart/add.',
    'All nodes are healthy. `verify` compares the calls before and after the release, and fails.',
  )
  let count = 0
  const add = async (): Promise<void> => {
    if (++count % 3 === 0) throw new TerminalError("Cannot read properties of undefined (reading 'price')")
  }
  await using broken = await serveCart({ add, expire: works })
  deployments.push(await developer.register(broken))
  await callCart()
  expectExit(1, await preflight('verify', '--admin-url', node.adminUrl, '-o', 'sh=rollback.sh'))

  showStep('`calls` shows what was counted, for all handlers or for one.')
  expectExit(0, await preflight('calls', '--admin-url', node.adminUrl))
  expectExit(0, await preflight('calls', 'Cart/add', '--admin-url', node.adminUrl))

  showStep(
    'The script that `verify` has written rolls back.',
    'restate-preflight itself never changes a cluster.',
  )
  expectExit(0, await run('sh', 'rollback.sh'))
  await callCart()
  expectExit(0, await preflight('verify', '--admin-url', node.adminUrl))

  for (const call of calls) await developer.admin('PATCH', `/invocations/${call}/kill`)
  for (const deployment of deployments) await developer.remove(deployment)
}

const main = async (): Promise<void> => {
  const started = performance.now()
  say(bold('restate-preflight on a real Restate cluster'))
  say(dim('   starting three nodes on loopback …'))
  const cluster = await startCluster({
    driver: 'processes',
    nodes: 3,
    clusterName: 'demo',
    signal: interruption.signal,
  })
  try {
    if (options.dashboard) return await showDashboard(cluster)
    await story(cluster)
    say(`\n${bold('Done.')} The demo took ${((performance.now() - started) / 1000).toFixed(0)} s.`)
    if (options.keep) await keep(cluster)
    else say(dim('   The cluster was removed. To keep it running, use `npm run demo -- --keep`.'))
  } finally {
    await cluster.stop()
  }
}

const dashboard = '127.0.0.1:9122'

/** Serves the dashboard until Ctrl-C, while the cluster is provisioned, and then loses a node every minute. */
const showDashboard = async (cluster: LocalCluster): Promise<void> => {
  const config = join(scratch.path, 'config.json')
  const clusters = { demo: { addresses: cluster.addresses } }
  await writeFile(config, JSON.stringify({ clusters, history: { file: join(scratch.path, 'history.db') } }))
  const ending = new AbortController()
  const signal = AbortSignal.any([interruption.signal, ending.signal])
  const serving = execa(
    process.execPath,
    [cliPath, 'serve', '--config', config, '--interval', '5s', '--listen', dashboard],
    // With its clean-up, execa would end this process at the first Ctrl-C, before the cluster has stopped.
    { stdio: 'inherit', cancelSignal: signal, reject: false, cleanup: false },
  )
  say(`\n${bold(`Open http://${dashboard}/clusters/demo`)} and press Ctrl-C to stop.\n`)
  const events = async () => {
    await setTimeout(10_000, undefined, { signal })
    await cluster.provision()
    await cluster.waitUntilServing({ settled: true })
    for (const victim = cluster.node('n3'); ;) {
      await setTimeout(30_000, undefined, { signal })
      say(dim('   n3 is killed'))
      await victim.kill()
      await setTimeout(30_000, undefined, { signal })
      say(dim('   n3 is started again'))
      await victim.start()
    }
  }
  try {
    await Promise.race([events(), serving])
  } finally {
    ending.abort()
    await serving
  }
}

/** Keeps the cluster running until Ctrl-C. */
const keep = async (cluster: LocalCluster): Promise<void> => {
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
