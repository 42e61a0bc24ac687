import { setTimeout as delay } from 'node:timers/promises'
import { facts, valueOf } from '@restate-preflight/core'
import { serviceFacts } from '@restate-preflight/core/host'
import { developerAt, availableVersions, serveServices, startCluster } from '@restate-preflight/local-cluster'
import {
  type Context,
  handlers,
  object,
  service,
  type ObjectContext,
  TerminalError,
} from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { openCluster, parseAddresses } from '../src/index.ts'

interface Cart {
  add(context: ObjectContext): Promise<void>
}
const ownKey = { name: 'Cart' }

const fail = async (): Promise<void> => {
  throw new Error('out of "stock"\nsecond line')
}

const ping = async (): Promise<void> => undefined

/** Failures are counted by the tenth of a second. */
const check = async (_: Context, isValid: boolean): Promise<void> => {
  await delay(120)
  if (!isValid) throw new TerminalError('invalid address\nsecond line', { errorCode: 400 })
}

const definitions = [
  object({
    name: 'Cart',
    handlers: {
      add: async () => undefined,
      view: handlers.object.shared({ journalRetention: 0 }, async () => undefined),
      fail,
      notify: async (context: ObjectContext) =>
        context.serviceClient<{ ping: typeof ping }>({ name: 'Mail' }).ping(),
      callSelf: async (context: ObjectContext) => context.objectClient<Cart>(ownKey, context.key).add(),
      sendSelf: async (context: ObjectContext) => {
        context.objectSendClient<Cart>(ownKey, context.key).add()
        await context.sleep(3_600_000)
      },
    },
    options: {
      inactivityTimeout: 100,
      retryPolicy: { maxAttempts: 2, initialInterval: 50, onMaxAttempts: 'pause' },
    },
  }),
  service({ name: 'Mail', handlers: { fail, check, ping, hang: () => new Promise<void>(() => undefined) } }),
]

const needs = new Set(Object.values(serviceFacts).map(({ id }) => id))
const eventually = { timeout: 60_000, interval: 500 }

it.each(availableVersions())(
  'reads the services of Restate %s, through the Admin API of a node',
  { timeout: 240_000 },
  async (version) => {
    const env = { RESTATE_WORKER__INVOKER__CONCURRENT_INVOCATIONS_LIMIT: '2' }
    await using local = await startCluster({ driver: 'processes', nodes: 1, version, env })
    await local.provision({ partitions: 1 })
    await local.waitUntilServing({ settled: false })
    await using endpoint = await serveServices(definitions)
    await using cluster = openCluster({ addresses: parseAddresses(local.addresses) })
    const developer = developerAt(local.node('n1'))
    const id = await developer.register(endpoint, { additional_headers: { 'x-key': 's3cr3t' } })
    await developer.call('Cart/a/add')
    for (const target of ['paused/fail', 'paused/add', 'self/callSelf', 'self/add', 'timer/sendSelf'])
      await developer.send(`Cart/${target}`)
    await developer.send('Cart/a/add', { delay: '1h' })
    const ids = [await developer.send('Mail/fail')]
    for (const isValid of [false, true, false, false])
      await developer.call('Mail/check', isValid).catch(() => undefined)
    await developer.call('Cart/a/notify')

    const snapshot = await vi.waitFor(async () => {
      const read = await cluster.collect({ needs })
      expect(valueOf(read, facts.failingCalls)).toMatchObject([
        { service: 'Cart', handler: 'fail', status: 'paused', count: 1, queued: 1, reason: 'out of "stock"' },
        { service: 'Mail', handler: 'fail', status: 'retrying', count: 1, code: 'RT0007', ids },
      ])
      expect(valueOf(read, facts.deadlockedCalls)).toMatchObject([
        { service: 'Cart', handler: 'callSelf', deployment: id, count: 1, queued: 2 },
      ])
      return read
    }, eventually)
    expect(valueOf(snapshot, facts.adminApi)).toEqual({ address: local.node('n1').adminUrl, version })
    expect(valueOf(snapshot, facts.deployments)).toMatchObject([
      { id, kind: 'http', address: `${endpoint.uri}/`, minProtocol: 5, services: ['Cart', 'Mail'] },
    ])
    const [cart] = valueOf(snapshot, facts.services) ?? []
    expect(cart).toMatchObject({
      name: 'Cart',
      kind: 'virtual-object',
      deployment: id,
      isPublic: true,
      journalRetention: '1d',
    })
    expect(cart?.handlers.filter(({ kind }) => kind !== 'exclusive')).toEqual([
      { name: 'view', kind: 'shared', isPublic: true, journalRetention: '0s' },
    ])
    const { open = [], succeeded } = valueOf(snapshot, facts.invocations) ?? {}
    expect(succeeded).toMatchObject([{ service: 'Cart' }, { service: 'Mail' }])
    const outcomesOf = (name: string) =>
      valueOf(snapshot, facts.outcomes)?.handlers.filter(({ handler }) => handler === name)
    expect(outcomesOf('check')).toMatchObject([
      {
        deployment: id,
        recent: { succeeded: 1, failed: 3, cancelled: 0 },
        failedInARow: { count: 2, reason: '[400] invalid address' },
        callers: [{ kind: 'ingress', name: null, count: 4 }],
      },
    ])
    expect(outcomesOf('ping')).toMatchObject([{ callers: [{ kind: 'service', name: 'Cart', count: 1 }] }])
    expect(outcomesOf('fail')).toMatchObject([{ retried: 1 }, { retried: 1 }])
    expect(open.filter(({ status }) => status === 'scheduled')).toMatchObject([
      { count: 1, deployment: null, lastDueInSeconds: expect.closeTo(3_550, -2.5) },
    ])
    expect(valueOf(snapshot, facts.callsWithoutSlot)).toEqual([])
    expect(JSON.stringify(snapshot)).not.toContain('s3cr3t')

    for (const target of ['Mail/hang', 'Mail/hang', 'Cart/late/add']) await developer.send(target)
    await vi.waitFor(async () => {
      const read = await cluster.collect({ needs })
      expect(valueOf(read, facts.callsWithoutSlot)).toContainEqual(
        expect.objectContaining({ service: 'Cart', count: 1 }),
      )
      const unmoved = valueOf(read, facts.outcomes)?.handlers.flatMap(({ handler, unmoved }) =>
        unmoved.map(({ state }) => `${handler} ${state}`),
      )
      expect(unmoved).toEqual(
        expect.arrayContaining(['hang running', 'add behind-failure', 'add behind-call', 'add unstarted']),
      )
    }, eventually)
  },
)
