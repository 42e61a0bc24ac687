/**
 * Proves that a healthy cluster raises no false alarms: clusters of 1, 3 and 5 nodes execute calls on keys of all partitions and are
 * checked many times. No check may fail or have a finding above info.
 *
 *   npm run proof -- healthy [--nodes 1,3,5 --runs 20]      exit code 1 after a finding
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { startCluster } from '@restate-preflight/local-cluster'
import { callAll, registerService, serveCounter } from '@restate-preflight/local-cluster/harness'
import { randomOf } from './truth/random.ts'
import { findingsIn, runTool } from './truth/tool.ts'

const partitions = 8

const { values: options } = parseArgs({
  options: {
    nodes: { type: 'string', default: '1,3,5' },
    runs: { type: 'string', default: '20' },
  },
})
const interruption = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => interruption.abort(signal))
const { signal } = interruption

/** The number of checks that had a finding above info or did not pass. */
const alarmsOf = async (nodes: number, runs: number, folder: string): Promise<number> => {
  await using service = await serveCounter()
  await using cluster = await startCluster({ driver: 'processes', nodes, signal, startTimeoutMs: 60_000 })
  await cluster.provision({ partitions })
  await registerService(cluster.nodes[0]?.adminUrl ?? '', service)
  await cluster.waitUntilServing()
  await using _callers = callAll(cluster.nodes, partitions)
  let alarms = 0
  for (let run = 1; run <= runs && !signal.aborted; run++) {
    const { exitCode, summary, beganMs, endedMs } = await runTool(cluster, folder, randomOf(run), signal)
    const found = (await findingsIn(folder)).filter(({ severity }) => severity !== 'info')
    if (exitCode !== 0 || found.length > 0) alarms += 1
    const took = ((endedMs - beganMs) / 1_000).toFixed(1)
    console.log(
      `${nodes} nodes  check ${String(run).padStart(2)}  exit ${exitCode}  ${took} s  ${summary}  ${found.map(({ check, severity }) => `${check} (${severity})`).join(', ')}`,
    )
  }
  return alarms
}

const sizes = options.nodes.split(',').map(Number)
const runs = Number(options.runs)
const folder = await mkdtemp(join(tmpdir(), 'healthy-proof-'))
let alarms = 0
try {
  for (const nodes of sizes) alarms += await alarmsOf(nodes, runs, folder)
} finally {
  await rm(folder, { recursive: true, force: true })
}
signal.throwIfAborted()
console.log(
  `${sizes.length} clusters · ${sizes.length * runs} checks under load · ${alarms} with a false alarm`,
)
process.exitCode = alarms === 0 ? 0 : 1
