/**
 * Measures what `check` costs a real server that retains 100,000 and 1,000,000 calls, while 200 calls are retried, and how busy a command
 * that waits keeps it. The figures are medians of the server's CPU time, and the largest growth of its resident memory in one run.
 * Both servers are checked in turn, because the speed of a shared machine varies.
 *
 *   npm run bench -- outcomes [--calls 1000000 --rounds 5 --data DIR]
 *
 * Making the calls takes most of the time. With `--data`, the servers keep them in this folder, and the next run only adds the missing calls.
 * The record is for new calls. With calls that are hours old, the sample of the smaller server shrinks, so the ratio rises.
 * The exit code is 1 after a regression.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { type Developer, developerAt, type LocalNode, startCluster } from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'
import { printFigures } from './goals/goals.ts'
import { complete, serveLoad } from './outcomes/load.ts'
import { check, median, serverCpuMs } from './services/measure.ts'

const failingCalls = 200

const { values: options } = parseArgs({
  options: {
    calls: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '5' },
    data: { type: 'string' },
  },
})

interface Cost {
  readonly cpuMs: number
  readonly megabytes: number
}

const megabytesOf = ({ pid }: LocalNode, field: 'VmRSS' | 'VmHWM'): number =>
  Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_024

const costOf = async (node: LocalNode, work: () => Promise<unknown>): Promise<Cost> => {
  // Resets the peak of the resident memory.
  writeFileSync(`/proc/${node.pid}/clear_refs`, '5')
  const [cpuMs, megabytes] = [serverCpuMs(node), megabytesOf(node, 'VmRSS')]
  await work()
  return { cpuMs: serverCpuMs(node) - cpuMs, megabytes: megabytesOf(node, 'VmHWM') - megabytes }
}

const killOpenCalls = async (developer: Developer): Promise<void> => {
  const open = `SELECT id FROM sys_invocation_status WHERE status <> 'completed'`
  for (const { id } of await developer.sql<{ readonly id: string }>(open))
    await developer.admin('PATCH', `/invocations/${id}/kill`).catch(() => undefined)
}

interface Subject {
  readonly calls: number
  readonly node: LocalNode
  readonly costs: Cost[]
}

await using running = new AsyncDisposableStack()

const serverWith = async (calls: number): Promise<Subject> => {
  const local = running.use(
    await startCluster({
      driver: 'processes',
      nodes: 1,
      clusterName: 'outcomes',
      env: {
        RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: '2GB',
        RESTATE_LOG_SERVER__ROCKSDB_DISABLE_WAL_FSYNC: 'true',
        ...(options.data !== undefined && { RESTATE_BASE_DIR: resolve(options.data, String(calls)) }),
      },
    }),
  )
  await local.provision({ partitions: 4 })
  await local.waitUntilServing()
  const endpoint = running.use(await serveLoad())
  const node = local.node('n1')
  const developer = developerAt(node)
  await developer.register(endpoint)
  // An interrupted run leaves calls to its endpoint.
  await killOpenCalls(developer)
  const [stored] = await developer.sql<{ readonly count: number }>(
    'SELECT count(*) AS count FROM sys_invocation_status',
  )
  await complete(Math.max(calls - (stored?.count ?? 0), 0), developer, endpoint)
  running.defer(async () => {
    await killOpenCalls(developer)
    // A killed server would have to repeat its last writes at the next start.
    await node.stopGracefully()
  })
  return { calls, node, costs: [] }
}

const findFailingCalls = async (node: LocalNode): Promise<void> => {
  const screen = await check(node)
  if (!/All calls to Load\/fail fail/.test(screen) || !screen.includes(`${failingCalls} calls wait`))
    throw new Error(screen)
}

const summarize = async ({ calls, node, costs }: Subject): Promise<Cost> => {
  const waiting = await costOf(node, () =>
    runCli(['wait', '--for', 'services/calls-succeed', '--timeout', '30s', '-s', node.address]),
  )
  const cost = {
    cpuMs: median(costs.map(({ cpuMs }) => cpuMs)),
    megabytes: Math.max(...costs.map(({ megabytes }) => megabytes)),
  }
  console.log(
    `${calls} calls: check costs ${cost.cpuMs} ms and ${costs.map(({ megabytes }) => megabytes.toFixed(0)).join(', ')} MB; during wait, the server uses ${(waiting.cpuMs / 30_000).toFixed(2)} cores`,
  )
  return cost
}

const servers = [
  await serverWith(Number(options.calls) / 10),
  await serverWith(Number(options.calls)),
] as const
for (let sent = 0; sent < failingCalls; sent++)
  for (const { node } of servers) await developerAt(node).send('Load/fail')
// By then, the outage counts, and retries are rare.
await delay(20_000)
for (let round = 0; round < Number(options.rounds); round++)
  for (const { node, costs } of servers) costs.push(await costOf(node, () => findFailingCalls(node)))
const [small, large] = [await summarize(servers[0]), await summarize(servers[1])]
printFigures(
  { figure: 'CPU time with ten times the calls', value: large.cpuMs / small.cpuMs, goal: 2, recorded: 1.05 },
  { figure: 'MB of memory', value: large.megabytes, goal: 50 },
)
