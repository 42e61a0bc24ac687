/**
 * Measures `replay` on a real server with 1,000 open calls of 20 steps, for code that fits and for code that differs in its last step. Fails
 * if a run takes more than 30 s or 300 MB, or gives a wrong result.
 *
 *   npm run bench -- replay [--calls 1000]
 */
import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { ReplayReport } from '@restate-preflight/deployments'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { measureCli } from '@restate-preflight/local-cluster/harness'
import { type Context, service } from '@restatedev/restate-sdk'
import { printFigures } from './goals/goals.ts'

const { values: options } = parseArgs({ options: { calls: { type: 'string', default: '1000' } } })
const calls = Number(options.calls)
const goal = { seconds: 30, megabytes: 300 }

let executed = 0

/** 19 runs with results of 500 bytes, and a sleep that keeps the call open. */
const order = (sleepName: string) =>
  service({
    name: 'Order',
    handlers: {
      run: async (ctx: Context) => {
        for (let step = 1; step < 20; step++)
          await ctx.run(`step ${step}`, () => String(++executed).padEnd(500))
        await ctx.sleep({ days: 1 }, sleepName)
      },
    },
    options: { inactivityTimeout: { seconds: 2 } },
  })

await using cluster = await startCluster({ driver: 'processes', nodes: 1 })
await cluster.provision({ partitions: 4 })
await cluster.waitUntilServing({ settled: false })
const node = cluster.node('n1')
const developer = developerAt(node)
await using registered = await serveServices([order('pause')])
await developer.register(registered)
for (let call = 0; call < calls; call++) await developer.send('Order/run')
const asleep = `SELECT id FROM sys_invocation_status WHERE status = 'suspended' AND journal_commands_size = 21`
for (let tries = 0; tries < 300 && (await developer.sql(asleep)).length < calls; tries++) await delay(2_000)
assert.equal((await developer.sql(asleep)).length, calls)

const measure = async (
  title: string,
  sleepName: string,
  expected: keyof ReplayReport['calls'],
): Promise<void> => {
  await using copy = await serveServices([order(sleepName)])
  const [executedBefore, cpuBefore] = [executed, process.cpuUsage()]
  const args = [
    'replay',
    copy.uri,
    '--admin-url',
    node.adminUrl,
    '--limit',
    options.calls,
    '--timeout',
    '10m',
    '-o',
    'json',
  ]
  const { stdout, durationMs, used } = await measureCli(args)
  const ofCopy = process.cpuUsage(cpuBefore)
  const [seconds, megabytes] = [durationMs / 1_000, (used.maxRSS * 1_024) / 1e6]
  const cpu = (microseconds: number) => `${(microseconds / 1e6).toFixed(1)} s`
  console.log(
    `${title}: CPU time: ${cpu(used.userCPUTime + used.systemCPUTime)} in the command, ${cpu(ofCopy.user + ofCopy.system)} in the copy`,
  )
  assert.equal((JSON.parse(stdout) as ReplayReport).calls[expected], calls)
  assert.equal(executed, executedBefore)
  printFigures(
    { figure: 'seconds', value: seconds, goal: goal.seconds },
    { figure: 'MB of memory', value: megabytes, goal: goal.megabytes },
  )
}

console.log(`${calls} open calls of 20 steps`)
await measure('all fit', 'pause', 'fit')
await measure('none fits', 'renamed', 'doNotFit')
