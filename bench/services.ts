/**
 * Measures what services cost on a real server: their share in the time of `check`, and the reads with many invocations.
 * `npm run bench:services`; exit code 1 if a budget is exceeded. BENCH_ROUNDS and BENCH_INVOCATIONS set the sizes.
 */
import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { openCluster, parseAddresses } from '@restate-preflight/cluster'
import { facts, type FactDefinition, factOf } from '@restate-preflight/core'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { type Context, object, type ObjectContext, rpc, service } from '@restatedev/restate-sdk'
import { execa } from 'execa'

const invocations = Number(process.env['BENCH_INVOCATIONS'] ?? 100_000)
const cli = fileURLToPath(new URL('../packages/cli/bin/restate-preflight.js', import.meta.url))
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

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN

const timed = async (work: () => Promise<unknown>): Promise<number> => {
  const started = performance.now()
  await work()
  return performance.now() - started
}

await using local = await startCluster({
  driver: 'processes',
  nodes: 1,
  env: { RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: '1GB' },
})
await local.provision({ partitions: 4 })
await local.waitUntilServing()
await using endpoint = await serveServices([cart, load])
await using cluster = openCluster({ addresses: parseAddresses(local.addresses), rpcTimeoutMs: 60_000 })
const node = local.node('n1')
const developer = developerAt(node)
await developer.register(endpoint)
await developer.call('Cart/first/add')

const check = (...args: readonly string[]) =>
  timed(async () => {
    const { exitCode = 70, stdout } = await execa(
      process.execPath,
      [cli, 'check', '--settle', '0', '--rpc-timeout', '1m', ...args],
      { reject: false },
    )
    if (exitCode > 1) throw new Error(stdout)
  })

/** Runs alternate, because the load of the machine varies. */
const withAndWithout = async (rounds: number): Promise<readonly [number, number]> => {
  const times: [number[], number[]] = [[], []]
  for (let round = 0; round < rounds; round++) {
    times[0].push(await check('-s', node.address))
    times[1].push(await check('-s', node.address, '--skip', 'services'))
  }
  const [all, nodesOnly] = [median(times[0]), median(times[1])]
  console.log(
    `  check: ${all.toFixed(0)} ms, without services ${nodesOnly.toFixed(0)} ms, ratio ${(all / nodesOnly).toFixed(2)}`,
  )
  return [all, nodesOnly]
}

/** Unlike the time of a read, this does not depend on the load of the machine. Linux counts it in steps of 10 ms. */
const serverCpuMs = (): number => {
  const [user, system] =
    readFileSync(`/proc/${node.pid}/stat`, 'utf8').split(') ')[1]?.split(' ').slice(11, 13) ?? []
  return 10 * (Number(user) + Number(system))
}

const printRead = async (fact: FactDefinition<unknown>): Promise<void> => {
  const read = async () => {
    const found = factOf(await cluster.collect({ needs: new Set([fact.id]) }), fact)
    if (found.status === 'unavailable') throw new Error(found.error.message)
  }
  const before = serverCpuMs()
  const ms = await timed(read)
  console.log(`  ${fact.id}: ${ms.toFixed(0)} ms, ${serverCpuMs() - before} ms of CPU time in the server`)
}

console.log('2 services')
const [all, nodesOnly] = await withAndWithout(Number(process.env['BENCH_ROUNDS'] ?? 21))
if (all > 1.2 * nodesOnly) process.exitCode = 1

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
    await printRead(fact)
  await withAndWithout(3)
}
