import { facts, valueOf } from '@restate-preflight/core'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { type Context, RestatePromise, service } from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { openCluster, parseAddresses } from '../src/index.ts'

const never = new Promise<void>(() => undefined)
const hour = 3_600_000
const nap = (context: Context) => context.sleep(300)

const hanging = {
  afterCall: async (context: Context) => {
    await context.genericCall({ service: 'Naps', method: 'nap', parameter: new Uint8Array() })
    await never
  },
  afterSleep: (context: Context) => nap(context).then(() => never),
  afterStep: (context: Context) => context.run(() => 1).then(() => never),
}

const waiting = {
  forAwakeable: (context: Context) => nap(context).then(() => context.awakeable().promise),
  forEarlierSleep: async (context: Context) => {
    const timer = context.sleep(hour)
    await nap(context)
    await timer
  },
  forLastOfAll: (context: Context) => RestatePromise.all([nap(context), context.sleep(hour)]),
}

it('tells a call that hangs after a wait from one that still waits', { timeout: 120_000 }, async () => {
  await using local = await startCluster({ driver: 'processes', nodes: 1 })
  await local.provision({ partitions: 1 })
  await local.waitUntilServing({ settled: false })
  await using endpoint = await serveServices([
    service({ name: 'Jobs', handlers: { ...hanging, ...waiting } }),
    service({ name: 'Naps', handlers: { nap } }),
  ])
  await using cluster = openCluster({ addresses: parseAddresses(local.addresses) })
  const developer = developerAt(local.node('n1'))
  await developer.register(endpoint)
  const all = Object.keys({ ...hanging, ...waiting })
  for (const handler of all) await developer.send(`Jobs/${handler}`)

  const idle = `SELECT id FROM sys_invocation WHERE status = 'running' AND modified_at < now() - INTERVAL '2 seconds'`
  await vi.waitFor(async () => expect(await developer.sql(idle)).toHaveLength(all.length), {
    timeout: 40_000,
    interval: 500,
  })
  const snapshot = await cluster.collect({ needs: new Set([facts.outcomes.id]) })

  expect(
    valueOf(snapshot, facts.outcomes)?.handlers.flatMap(({ handler, unmoved }) => unmoved.map(() => handler)),
  ).toEqual(Object.keys(hanging))
})
