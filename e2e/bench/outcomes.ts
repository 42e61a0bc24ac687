/**
 * Measures what `check` costs a real server that retains 100,000 and 1,000,000 calls, while 200 calls are retried, and how busy a command
 * that waits keeps it. The figures are medians of the server's CPU time, and the largest growth of its allocated memory in one run.
 * Both servers are checked in turn, because the speed of a shared machine varies.
 * A server that has just made its calls reuses their memory, which hides the cost of a check. So the larger one is also checked after a restart.
 *
 *   npm run bench -- outcomes [--calls 1000000 --rounds 5 --data DIR]
 *
 * Making the calls takes most of the time. With `--data`, the servers keep them in this folder, and the next run only adds the missing calls.
 * With stored calls, checks of the smaller server are cheaper, so the ratio is higher.
 */
import { resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import {
  type Developer,
  developerAt,
  type LocalCluster,
  type LocalNode,
  startCluster,
} from '@restate-preflight/local-cluster'
import { cliPath, runCli } from '@restate-preflight/local-cluster/harness'
import { buildsToCompare, compared, median } from './goals/compare-builds.ts'
import { type Comparison, printFigures } from './goals/goals.ts'
import { type Cost, costOf } from './outcomes/cost.ts'
import { complete, serveLoad } from './outcomes/load.ts'
import { check } from './services/measure.ts'

const failingCalls = 200

/** After this time, the outage counts, and retries are rare. */
const settleMs = 20_000

const { values: options } = parseArgs({
  options: {
    calls: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '5' },
    data: { type: 'string' },
  },
})

const killOpenCalls = async (developer: Developer): Promise<void> => {
  const open = `SELECT id FROM sys_invocation_status WHERE status <> 'completed'`
  for (const { id } of await developer.sql<{ readonly id: string }>(open))
    await developer.admin('PATCH', `/invocations/${id}/kill`).catch(() => undefined)
}

interface Subject {
  readonly calls: number
  readonly local: LocalCluster
  readonly node: LocalNode
  /** For each build. */
  readonly costs: readonly Cost[][]
}

const builds = await buildsToCompare()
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
  return { calls, local, node, costs: builds.map(() => []) }
}

const findFailingCalls = async (node: LocalNode, build = cliPath): Promise<void> => {
  const screen = await check(node, build)
  if (!/All calls to Load\/fail fail/.test(screen) || !screen.includes(`${failingCalls} calls wait`))
    throw new Error(screen)
}

const compareCpuMs = ({ costs }: Subject): Comparison =>
  compared(costs.map((all) => median(all.map(({ cpuMs }) => cpuMs))))

const summarize = async (subject: Subject): Promise<void> => {
  const {
    calls,
    node,
    costs: [costs = []],
  } = subject
  const waiting = await costOf(node, () =>
    runCli(['wait', '--for', 'services/calls-succeed', '--timeout', '30s', '-s', node.address]),
  )
  const each = (field: keyof Cost): string => costs.map((cost) => cost[field].toFixed(0)).join(', ')
  printFigures({ figure: `${calls} calls, ms of CPU time for a check`, ...compareCpuMs(subject) })
  console.log(`  MB allocated: ${each('allocatedMb')}; with the server's code: ${each('residentMb')}`)
  console.log(`  during wait, the server uses ${(waiting.cpuMs / 30_000).toFixed(2)} cores`)
}

const costAfterRestart = async ({ local, node }: Subject): Promise<Cost> => {
  await node.stopGracefully()
  await node.start()
  await local.waitUntilServing()
  await delay(settleMs)
  return costOf(node, () => findFailingCalls(node))
}

const servers = [
  await serverWith(Number(options.calls) / 10),
  await serverWith(Number(options.calls)),
] as const
for (let sent = 0; sent < failingCalls; sent++)
  for (const { node } of servers) await developerAt(node).send('Load/fail')
await delay(settleMs)
for (let round = 0; round < Number(options.rounds); round++)
  for (const { node, costs } of servers)
    for (const [index, build] of builds.entries())
      costs[index]?.push(await costOf(node, () => findFailingCalls(node, build)))
for (const server of servers) await summarize(server)
const [small, large] = servers
const restarted = await costAfterRestart(large)
printFigures(
  {
    figure: 'CPU time with ten times the calls',
    value: compareCpuMs(large).value / compareCpuMs(small).value,
    goal: 2,
  },
  {
    figure: 'MB of memory',
    ...compared(large.costs.map((all) => Math.max(...all.map(({ allocatedMb }) => allocatedMb)))),
    goal: 50,
    noise: 16,
  },
  { figure: 'MB of memory after a restart', value: restarted.allocatedMb, goal: 50 },
)
