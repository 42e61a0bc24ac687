/**
 * Measures what it costs `check` to read how calls have ended, on a real server with many completed calls, and what calls that
 * are retried add to it.
 *
 *   npm run bench -- outcomes [--calls 1000000 --rounds 5 --data DIR]
 *
 * Making the calls takes most of the time. With `--data`, the server keeps them in this folder, and the next run only adds the missing ones.
 * The exit code is 1 if the budget is exceeded.
 */
import { resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { facts } from '@restate-preflight/core'
import { developerAt, startCluster } from '@restate-preflight/local-cluster'
import { batch, complete, serveLoad } from './outcomes/load.ts'
import { check, printRead, withAndWithout } from './services/measure.ts'

const budgetMs = 2_000
const failingCalls = 200
/** Calls that have just started to fail cause no further query. */
const failingForMs = 5_000

const { values: options } = parseArgs({
  options: {
    calls: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '5' },
    data: { type: 'string' },
  },
})

await using local = await startCluster({
  driver: 'processes',
  nodes: 1,
  clusterName: 'outcomes',
  env: {
    RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: '2GB',
    RESTATE_LOG_SERVER__ROCKSDB_DISABLE_WAL_FSYNC: 'true',
    ...(options.data !== undefined && { RESTATE_BASE_DIR: resolve(options.data) }),
  },
})
await local.provision({ partitions: 4 })
await local.waitUntilServing()
await using endpoint = await serveLoad()
const node = local.node('n1')
const developer = developerAt(node)
await developer.register(endpoint)

const killOpenCalls = async (): Promise<void> => {
  const open = `SELECT id FROM sys_invocation_status WHERE status <> 'completed'`
  for (const { id } of await developer.sql<{ readonly id: string }>(open))
    await developer.admin('PATCH', `/invocations/${id}/kill`).catch(() => undefined)
}

// An interrupted run leaves calls to its endpoint, which would be retried and cause further queries.
await killOpenCalls()

const completed = async (): Promise<number> => {
  const query = `SELECT count(*) AS count FROM sys_invocation_status WHERE status = 'completed'`
  return (await developer.sql<{ readonly count: number }>(query))[0]?.count ?? 0
}

// A folder that is full gets new calls too, so that some have ended recently.
const missing = batch + Math.max(0, Number(options.calls) - (await completed()))
console.log(`making ${missing} calls`)
await complete(missing, developer, endpoint)
console.log(`${await completed()} completed calls`)

await printRead(node, facts.outcomes)
const [all, nodesOnly] = await withAndWithout(node, Number(options.rounds))
// One scan counts open and ended calls, so the budget applies to all reads of services.
const outcomesMs = all - nodesOnly
console.log(`  all reads of services: ${outcomesMs.toFixed(0)} ms, budget ${budgetMs} ms\n`)
console.log(await check(node))
// The difference would hide the cost if both runs read the outcomes.
if (/calls succeeded/u.test(await check(node, '--skip', 'services')))
  throw new Error('`check --skip services` has read how calls have ended')
if (outcomesMs > budgetMs) process.exitCode = 1

console.log(`\nwith ${failingCalls} calls that are retried`)
for (let sent = 0; sent < failingCalls; sent++) await developer.send('Load/fail')
await delay(failingForMs)
await printRead(node, facts.outcomes)
await killOpenCalls()
// A killed server would have to repeat its last writes at the next start.
await node.stopGracefully()
