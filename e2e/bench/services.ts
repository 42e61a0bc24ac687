/**
 * Measures what services cost on a real server: their share in the time of `check`, and the reads with many invocations.
 * `npm run bench -- services`. BENCH_ROUNDS and BENCH_INVOCATIONS set the sizes.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { facts } from '@restate-preflight/core'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { type Context, object, type ObjectContext, rpc, service } from '@restatedev/restate-sdk'
import { buildsToCompare } from './goals/compare-builds.ts'
import { printFigures } from './goals/goals.ts'
import { compareCommands, printRead } from './services/measure.ts'

const invocations = Number(process.env['BENCH_INVOCATIONS'] ?? 100_000)
const batch = 1_000

const done = async (): Promise<void> => undefined
const cartClient = { name: 'Cart' }
type Cart = Record<'add' | 'sleep', typeof done>

const cart = object({
  name: 'Cart',
  handlers: {
    add: done,
    sleep: async (context: ObjectContext) => context.sleep(86_400_000),
    fail: async (): Promise<void> => Promise.reject(new Error('out of stock')),
    callSelf: async (context: ObjectContext) => context.objectClient<Cart>(cartClient, context.key).add(),
  },
  options: { inactivityTimeout: 0, retryPolicy: { maxAttempts: 1, onMaxAttempts: 'pause' } },
})

/** Of ten calls, four complete, two sleep, two wait for a key and two are scheduled. */
const load = service({
  name: 'Load',
  handlers: {
    hang: () => new Promise<void>(() => undefined),
    fill: async (context: Context, first: number) => {
      const to = (key: string) => context.objectSendClient<Cart>(cartClient, key)
      for (let index = first; index < first + batch; index += 5) {
        to(`a${index}`).add()
        to(`b${index}`).add()
        to(`c${index}`).sleep()
        to(`c${index}`).add()
        to(`d${index}`).add(rpc.sendOpts({ delay: 86_400_000 }))
      }
    },
  },
})

const builds = await buildsToCompare()
await using local = await startCluster({
  driver: 'processes',
  nodes: 1,
  env: { RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: '1GB' },
})
await local.provision({ partitions: 4 })
await local.waitUntilServing()
await using endpoint = await serveServices([cart, load])
const node = local.node('n1')
const developer = developerAt(node)
await developer.register(endpoint)
await developer.call('Cart/first/add')

console.log('2 services')
printFigures(...(await compareCommands(node, builds, Number(process.env['BENCH_ROUNDS'] ?? 21), 1.2)))

if (invocations > 0) {
  // These calls make a run send every query.
  for (const target of ['Cart/paused/fail', 'Cart/self/callSelf']) await developer.send(target)
  const working = async () =>
    developer.sql(`SELECT id FROM sys_invocation_status WHERE status = 'invoked' LIMIT 1`)
  for (let first = 0; first < invocations; first += batch) await developer.call('Load/fill', first)
  const deadline = Date.now() + 1_800_000
  while ((await working()).length > 0 && Date.now() < deadline) await delay(5_000)
  await developer.send('Load/hang')
  await delay(10_000)
  console.log(
    JSON.stringify(await developer.sql('SELECT status, count(*) AS count FROM sys_invocation GROUP BY 1')),
  )
  for (const fact of [facts.invocations, facts.failingCalls, facts.callsWithoutSlot, facts.deadlockedCalls])
    await printRead(node, fact)
  printFigures(...(await compareCommands(node, builds, 3)))
}
