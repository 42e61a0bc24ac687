import { facts } from '@restate-preflight/core'
import { dayMs, type HandlerContract, type ServiceContract } from '@restate-preflight/core/host'
import type { Caller } from '@restate-preflight/core/model'
import {
  type ClusterBuilder,
  handlerOutcomes,
  invocations,
  openCalls,
  outcomes,
  service,
  subscription,
} from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { cart, handlerOf, manifestOf, registering } from '../../test/deployments.ts'
import { judgeRegister } from './judge-register.ts'
import type { RegisterQuestion } from './register-situation.ts'

const judge = (cluster: ClusterBuilder, question: Partial<RegisterQuestion> = {}) =>
  judgeRegister(cluster.build(), { step: 'register', address: 'http://cart:9080', accept: [], ...question })

const changing = (before: ServiceContract, after: ServiceContract) =>
  registering({ kind: 'new', manifest: manifestOf(after) }, { latest: [before] }).set(facts.services, [
    service(),
    service({ name: 'Checkout' }),
  ])

const add = (fields: Partial<HandlerContract> = {}, ofService: Partial<ServiceContract> = {}) =>
  cart({ handlers: [handlerOf('add', fields)], ...ofService })

const client: Caller = { kind: 'ingress', name: null, count: 3, lastSeconds: 7_200 }
const checkout: Caller = { kind: 'service', name: 'Checkout', count: 75, lastSeconds: 1 }
const calledBy = (cluster: ClusterBuilder, ...callers: readonly Caller[]) =>
  cluster.set(facts.outcomes, outcomes([handlerOutcomes({ callers, slowSuccesses: [1, 1, 0, 0, 0, 0, 0] })]))

const uses: Readonly<Record<string, (cluster: ClusterBuilder) => ClusterBuilder>> = {
  client: (cluster) => calledBy(cluster, client),
  service: (cluster) => calledBy(cluster, checkout),
  subscription: (cluster) => calledBy(cluster).set(facts.subscriptions, [subscription()]),
  waiting: (cluster) =>
    calledBy(cluster).set(
      facts.invocations,
      invocations([openCalls({ deployment: null, status: 'scheduled' })]),
    ),
}

const all = Object.keys(uses)
const both = ['client', 'service']
const timeouts = (ms: number) => ({ times: { 'inactivity-timeout': 60_000, 'abort-timeout': ms } })
const short = { times: { 'inactivity-timeout': 1_000 } }

it.each<[string, ServiceContract, ServiceContract, string | null, readonly string[]]>([
  ['a required field', add({ input: {} }), add({ input: { required: ['a'] } }), 'input:Cart/add', all],
  ['an optional field', add({ input: {} }), add({ input: { properties: { a: {} } } }), null, []],
  ['another input type', add(), add({ inputType: 'image/png' }), 'input:Cart/add', all],
  ['a wider input type', add({ inputType: 'image/png' }), add({ inputType: 'image/*' }), null, []],
  ['a new input', add({ inputType: null }), add(), 'input:Cart/add', all],
  ['no more input', add(), add({ inputType: null }), 'input:Cart/add', ['client']],
  [
    'a lost field of the output',
    add({ output: { required: ['a'] } }),
    add({ output: {} }),
    'output:Cart/add',
    both,
  ],
  ['no more output', add(), add({ outputType: null }), 'output:Cart/add', both],
  ['a new output', add({ outputType: null }), add(), null, []],
  ['a private handler', add(), add({ isPublic: false }), 'private:Cart/add', ['client']],
  ['a private service', add(), add({ isPublic: false }, { isPublic: false }), 'private:Cart', ['client']],
  ['another type of service', add(), add({}, { kind: 'service' }), 'type:Cart', all],
  ['a handler that stops locking', add(), add({ kind: 'shared' }), null, []],
  ['a handler that starts locking', add({ kind: 'shared' }), add(), 'type:Cart/add', ['waiting']],
  ['another workflow handler', add({ kind: 'shared' }), add({ kind: 'workflow' }), 'type:Cart/add', all],
  [
    'a shorter retention',
    add(),
    add({ times: { 'idempotency-retention': 1 } }),
    'idempotency-retention:Cart/add',
    both,
  ],
  [
    'a timeout that calls reach',
    add({}, short),
    add({ times: { 'abort-timeout': 9_000 } }, short),
    'abort-timeout:Cart/add',
    all,
  ],
  ['a timeout that no call reaches', add(), add(timeouts(9_000)), null, []],
])('knows which callers are broken by %s', (_, before, after, consequence, broken) => {
  const named = Object.entries(uses).flatMap(([name, use]) =>
    judge(use(changing(before, after))).blockers.map((blocker) => [name, blocker.consequence]),
  )
  expect(named).toEqual(broken.map((name) => [name, consequence]))
  expect(judge(changing(before, after)).answer).toBe('yes')
})

it('protects the callers of a handler that starts locking, if they can wait for a key', () => {
  const version = (kind: HandlerContract['kind']) =>
    cart({ handlers: [handlerOf('add', { kind }), handlerOf('hold')] })
  const cluster = () => changing(version('shared'), version('exclusive'))
  const held = cluster().set(facts.invocations, invocations([openCalls({ handler: 'hold' })]))
  expect(judge(calledBy(held, client)).answer).toBe('no')
  expect(judge(calledBy(cluster(), { ...checkout, name: 'Cart' })).answer).toBe('no')
})

it('does not know whether a handler in use accepts its inputs once its schema is gone', () => {
  const cluster = () => changing(add({ input: { type: 'object' } }), add())
  expect(judge(calledBy(cluster(), client))).toMatchObject({ answer: 'unknown', rule: 'schema-not-compared' })
  expect(judge(calledBy(cluster(), client), { accept: ['input:Cart/add'] }).answer).toBe('yes')
  expect(judge(cluster()).answer).toBe('yes')
})

it('says that inputs without a schema were not compared', () => {
  expect(judge(calledBy(changing(add(), add()), client))).toMatchObject({
    answer: 'yes',
    notes: ['The inputs of Cart/add have no schema, and were not compared.'],
  })
})

it('knows the outputs and the options of the SDK', () => {
  const manifest = { ...manifestOf(add({ outputType: null })), sdk: 'restate-sdk-python/1.5.5' }
  const cluster = registering({ kind: 'new', manifest }, { latest: [add({}, { isPublic: false })] })
  const { blockers, nextSteps } = judge(calledBy(cluster, client))
  expect(blockers.map(({ rule }) => rule)).toEqual(['setting-reset', 'schema-not-compared'])
  expect(nextSteps[0]?.text).toContain('ingress_private')
})

it.each([
  ['workflow', { status: 'running' }, 'unknown'],
  ['virtual-object', { status: 'suspended' }, 'unknown'],
  ['virtual-object', { status: 'running', oldestSeconds: 30 }, 'unknown'],
  ['virtual-object', { status: 'running' }, 'yes'],
  ['virtual-object', { service: 'Checkout' }, 'unknown'],
  ['virtual-object', { service: 'Unrelated' }, 'yes'],
] as const)('judges the removal of an unused handler of a %s with the open call %j', (kind, call, answer) => {
  const cluster = calledBy(changing(cart({ kind }), add({}, { kind })), checkout).set(
    facts.invocations,
    invocations([openCalls({ oldestSeconds: 0, ...call })]),
  )
  expect(judge(cluster).answer).toBe(answer)
  expect(judge(cluster, { accept: ['removed:Cart/expire'] }).answer).toBe('yes')
})

describe('a removed handler', () => {
  const removing = (before = add()) => changing(before, cart({ handlers: [] }))

  it('names its callers, their calls on all deployments, and the last time', () => {
    const cluster = removing().set(facts.outcomes, {
      ...outcomes([
        handlerOutcomes({ callers: [client, { ...checkout, lastSeconds: 9 }] }),
        handlerOutcomes({
          deployment: 'dp_0',
          callers: [{ ...checkout, count: 20, lastSeconds: 9 * dayMs }],
        }),
      ]),
      openCallers: [{ service: 'Cart', handler: 'add', callers: [{ ...checkout, count: 5 }] }],
    })
    expect(judge(cluster)).toMatchObject({
      rule: 'breaks-callers',
      because:
        'this version removes Cart/add, which would break the service Checkout and clients of the ingress',
      blockers: [{ consequence: 'removed:Cart/add', callers: [{ ...checkout, count: 100 }, client] }],
    })
    expect(judge(cluster).blockers[0]?.details[0]).toBe(
      'Callers: the service Checkout (100 calls, the last 1 s ago) and clients of the ingress (3 calls, the last 2 h ago).',
    )
    expect(judge(cluster, { accept: ['removed:Cart/add'] }).answer).toBe('yes')
  })

  it('gets a yes that says so if there was no use within the window', () => {
    expect(judge(calledBy(removing(), client), { usedWithinMs: 3_600_000 })).toMatchObject({
      answer: 'yes',
      because: expect.stringContaining('there were no calls to check in the last 1 h') as string,
    })
  })

  it('ignores services and subscriptions that no longer exist', () => {
    const gone = [
      { ...checkout, name: 'Old' },
      { ...checkout, kind: 'subscription', name: 'sub_9' },
    ] as const
    expect(judge(calledBy(removing(), ...gone)).answer).toBe('yes')
  })

  it.each([
    [0, {}, 'unknown callers-unseen'],
    [5_000, {}, 'unknown callers-unseen'],
    [5_000, { usedWithinMs: 5_000 }, 'yes nothing-breaks'],
    [3_600_000, {}, 'yes nothing-breaks'],
    [0, { accept: ['removed:Cart/add'] }, 'yes nothing-breaks'],
  ])('with a retention of %i ms and %j gets %s', (ms, question, expected) => {
    const { answer, rule } = judge(removing(add({ times: { 'journal-retention': ms } })), question)
    expect(`${answer} ${rule}`).toBe(expected)
  })

  it('notes that calls before a short retention are not seen', () => {
    expect(judge(removing(add({ times: { 'journal-retention': 3_600_000 } }))).notes).toContain(
      'Restate retains the ended calls of Cart/add for 1 h, so earlier callers were not seen.',
    )
  })

  it('is unknown if the recent calls could not be read', () => {
    expect(judge(removing().lose(facts.outcomes))).toMatchObject({ answer: 'unknown', rule: 'calls-unread' })
    expect(judge(changing(add(), add()).lose(facts.outcomes)).answer).toBe('yes')
  })
})

describe('a retry policy', () => {
  const kill = (maxAttempts?: number) => ({ retries: { maxAttempts, onMaxAttempts: 'kill' } }) as const

  it.each<[string, ServiceContract, ServiceContract, readonly string[]]>([
    ['kills the calls of a service', cart(), cart(kill(1)), ['kill:Cart']],
    ['kills those of a handler', add(), add(kill()), ['kill:Cart/add']],
    ['kills sooner', cart(kill(9)), cart(kill(3)), ['kill:Cart']],
    [
      'no longer exempts a handler',
      add({ retries: { onMaxAttempts: 'pause' } }, kill(3)),
      add({}, kill(3)),
      ['kill:Cart/add'],
    ],
    ['kills later', cart(kill(3)), cart(kill(9)), []],
    ['never kills', cart(), cart(kill(Infinity)), []],
    ['pauses sooner', add(), add({ retries: { maxAttempts: 1 } }), []],
    ['is left to the server', cart(kill(3)), cart({ retries: {} }), []],
  ])('%s', (_, before, after, consequences) => {
    expect(judge(changing(before, after)).blockers.map(({ consequence }) => consequence)).toEqual(
      consequences,
    )
  })
})
