/**
 * Measures `replay` on a real server with 1,000 open calls of 20 steps, for code that fits and for code that differs in its last step.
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
import { buildsToCompare, measureInTurn } from './goals/compare-builds.ts'
import { printFigures } from './goals/goals.ts'
import { listUsage, readUsage } from './goals/usage.ts'

const { values: options } = parseArgs({ options: { calls: { type: 'string', default: '1000' } } })
const calls = Number(options.calls)
const builds = await buildsToCompare()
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
  const executedBefore = executed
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
  const usage = await measureInTurn(builds, 3, async (build) => {
    const result = await measureCli(args, [], { build })
    assert.equal((JSON.parse(result.stdout) as ReplayReport).calls[expected], calls)
    assert.equal(executed, executedBefore)
    return readUsage(result)
  })
  printFigures(...listUsage(title, usage, goal))
}

console.log(`${calls} open calls of 20 steps`)
await measure('all fit', 'pause', 'fit')
await measure('none fits', 'renamed', 'doNotFit')
