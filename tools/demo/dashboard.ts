import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { LocalCluster } from '@restate-preflight/local-cluster'
import { cliPath } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { bold, dim, say, type Terminal } from './terminal.ts'

const dashboard = '127.0.0.1:9122'

/** Serves the dashboard until Ctrl-C, while the cluster is provisioned, and then loses a node every minute. */
export const showDashboard = async (cluster: LocalCluster, terminal: Terminal): Promise<void> => {
  const config = join(terminal.folder, 'config.json')
  const clusters = { demo: { addresses: cluster.addresses } }
  await writeFile(
    config,
    JSON.stringify({ clusters, history: { file: join(terminal.folder, 'history.db') } }),
  )
  const ending = new AbortController()
  const signal = AbortSignal.any([terminal.signal, ending.signal])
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
