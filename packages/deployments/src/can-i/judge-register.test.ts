import { errorRecord, facts } from '@restate-preflight/core'
import {
  dayMs,
  deploymentFacts,
  type Manifest,
  type RegistrationOutcome,
  type ServiceContract,
} from '@restate-preflight/core/host'
import { type ClusterBuilder, openCalls, subscription } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { cart, handlerOf, manifestOf, registering } from '../../test/deployments.ts'
import { judgeRegister } from './judge-register.ts'
import type { RegisterQuestion } from './register-situation.ts'

const judge = (cluster: ClusterBuilder, accept: readonly string[] = [], address = 'http://cart:9080') =>
  judgeRegister(cluster.build(), { step: 'register', address, accept })

const fresh = (...services: readonly ServiceContract[]): RegistrationOutcome => ({
  kind: 'new',
  manifest: manifestOf(...services),
})
const file = (manifest: Manifest): RegistrationOutcome => ({ kind: 'not-tried', manifest })
const refused = (code: string | null): RegistrationOutcome => ({ kind: 'refused', code, message: 'reason' })
const unread = { unread: errorRecord('RP4030') }
const known = (manifest: Manifest | typeof unread, deployment = 'dp_1', registered = manifestOf(cart())) =>
  ({ kind: 'known', deployment, registered, manifest, ignored: [] }) as const

const withoutExpire = cart({ handlers: [handlerOf('add')] })
const retained = (days: number) => cart({ times: { 'idempotency-retention': days * dayMs } })
const timed = (ms: number) => cart({ times: { 'inactivity-timeout': ms } })
const scheduled = openCalls({
  handler: 'expire',
  deployment: null,
  status: 'scheduled',
  lastDueInSeconds: 60,
})
const pinned = openCalls({ handler: 'expire' })
const brief = openCalls({ handler: 'expire', status: 'running', oldestSeconds: 1 })
const subscribed = [subscription({ handler: 'expire' })]
const isPrivate = { latest: [cart({ isPublic: false })] }

describe.each<[rule: string, answer: string, cases: Record<string, ClusterBuilder>]>([
  [
    'nothing-breaks',
    'yes',
    {
      'the first deployment': registering(fresh(cart()), { latest: [] }),
      'a removed handler whose brief calls are pinned': registering(fresh(withoutExpire), { open: [brief] }),
      'a service that stays on its deployment': registering(fresh(cart({ name: 'Mail' })), {
        open: [scheduled],
      }),
      'unread calls if nothing is removed': registering(fresh(cart())).lose(facts.invocations),
      'a longer retention': registering(fresh(retained(30)), { latest: [retained(9)] }),
      'a service that becomes private': registering(fresh(cart({ isPublic: false }))),
      'a move to an endpoint without streaming': registering(fresh(timed(0)), { latest: [timed(60_000)] }),
      'a manifest that keeps the defaults': registering(file(manifestOf(cart({ times: {} })))),
    },
  ],
  ['already-registered', 'yes', { 'the same manifest': registering(known(manifestOf(cart())), isPrivate) }],
  [
    'registry-unread',
    'unknown',
    {
      'no Admin API': registering(fresh(cart())).lose(facts.adminApi),
      'a failed dry run': registering(fresh(cart())).lose(deploymentFacts.registration),
    },
  ],
  ['endpoint-unreachable', 'no', { META0003: registering(refused('META0003')) }],
  [
    'restate-refuses',
    'no',
    {
      META0006: registering(refused('META0006')),
      'a refusal without a code': registering(refused(null)),
      'a manifest with another type': registering(file(manifestOf(cart({ kind: 'service' })))),
      'an invalid manifest': registering(file({ ...manifestOf(cart()), refusals: ['it is invalid'] })),
      'a manifest of an old SDK': registering(
        file({ ...manifestOf(cart()), minProtocol: 1, maxProtocol: 4 }),
      ),
      'a manifest of a future SDK': registering(
        file({ ...manifestOf(cart()), minProtocol: 8, maxProtocol: 8 }),
      ),
    },
  ],
  ['rollback-has-no-effect', 'no', { 'an older deployment': registering(known(unread, 'dp_0')) }],
  [
    'code-changed',
    'no',
    {
      'another handler': registering(known(manifestOf(withoutExpire)), { open: [pinned] }),
      'another SDK': registering(
        known({ ...manifestOf(cart()), sdk: 'sdk/2' }, 'dp_1', { ...manifestOf(cart()), sdk: 'sdk/1' }),
        { open: [pinned] },
      ),
    },
  ],
  [
    'handler-still-needed',
    'no',
    {
      'scheduled calls': registering(fresh(withoutExpire), { open: [scheduled] }),
      'suspended calls without a pin': registering(fresh(withoutExpire), {
        open: [{ ...pinned, deployment: null }],
      }),
      'a manifest': registering(file(manifestOf(withoutExpire)), { open: [scheduled] }),
      'a service that is gone from its address': registering(known(manifestOf()), { open: [scheduled] }),
    },
  ],
  [
    'subscription-needs-handler',
    'no',
    {
      'a subscription, even if calls are unread': registering(fresh(withoutExpire))
        .set(facts.subscriptions, subscribed)
        .lose(facts.invocations),
    },
  ],
  [
    'setting-reset',
    'no',
    {
      'a private service': registering(fresh(cart()), isPrivate),
      'a shorter retention': registering(fresh(retained(7)), { latest: [retained(9)] }),
      'a return to a longer default': registering(fresh(cart()), { latest: [retained(0.5)] }),
      'a manifest without the retention': registering(file(manifestOf(cart({ times: {} }))), {
        latest: [retained(9)],
      }),
    },
  ],
  [
    'change-ignored',
    'no',
    {
      'other code without calls': registering(known(manifestOf(withoutExpire))),
      'another retry policy': registering(
        known(
          manifestOf(
            cart({ handlers: [handlerOf('add', { retries: { maxAttempts: 3 } }), handlerOf('expire')] }),
          ),
        ),
      ),
      'another header, even if the manifest is unread': registering({
        ...known(unread),
        ignored: [{ kind: 'header', name: 'x-key' }],
      }),
    },
  ],
  ['manifest-unread', 'unknown', { 'a known address': registering(known(unread)) }],
  [
    'calls-unread',
    'unknown',
    {
      'unread calls': registering(fresh(withoutExpire)).lose(facts.invocations),
      'unread subscriptions': registering(fresh(withoutExpire)).lose(facts.subscriptions),
    },
  ],
])('the rule %s', (rule, answer, cases) => {
  it.each(Object.entries(cases))(`answers ${answer} for %s`, (_, cluster) => {
    expect(judge(cluster)).toMatchObject({ rule, answer })
  })
})

it('needs evidence that the partitions work, unless the step may be the repair', () => {
  const silent = registering(fresh(cart())).lose(facts.invocations).down('N2').down('N3')
  expect(judge(registering(fresh(cart())).down('N3')).answer).toBe('yes')
  expect(judge(silent)).toMatchObject({ answer: 'unknown', rule: 'partitions-unknown' })
  expect(judge(silent).nextSteps.at(-1)?.text).toContain('--accept outage')
  expect(judge(silent, ['outage']).answer).toBe('yes')
  expect(judge(silent, ['rollback']).answer).toBe('yes')
})

it('needs no manifest for a known version of a Lambda function, but for an alias', () => {
  const answerFor = (suffix: string) =>
    judge(registering(known(unread)), [], `arn:aws:lambda:eu-west-1:0:function:cart:${suffix}`).answer
  expect(['7', 'live', '$LATEST'].map(answerFor)).toEqual(['yes', 'unknown', 'unknown'])
})

it('notes what a forced registration of the same manifest would reset', () => {
  const outcome = known(manifestOf(cart()), 'dp_1', manifestOf(cart({ isPublic: false })))
  expect(judge(registering(outcome, isPrivate)).notes).toContain(
    'With --force, the private service Cart would become public.',
  )
})

describe('the flags of the registration', () => {
  const ruleWith = (flags: Partial<RegisterQuestion>, cluster: ClusterBuilder) =>
    judgeRegister(cluster.build(), { step: 'register', address: 'http://cart:9080', accept: [], ...flags })
      .rule
  const rotated = { ...known(manifestOf(cart())), ignored: [{ kind: 'header', name: 'x-key' }] } as const

  it.each<[string, ClusterBuilder, string]>([
    ['other code', registering(known(manifestOf(withoutExpire))), 'nothing-breaks'],
    ['another header', registering(rotated), 'nothing-breaks'],
    ['a rollback', registering(known(manifestOf(cart()), 'dp_0')), 'nothing-breaks'],
    [
      'the same code of a service that was made private',
      registering(known(manifestOf(cart())), isPrivate),
      'setting-reset',
    ],
    [
      'other code with pinned calls',
      registering(known(manifestOf(withoutExpire)), { open: [pinned] }),
      'code-changed',
    ],
  ])('--force applies %s', (_, cluster, rule) => {
    expect(ruleWith({ force: true }, cluster)).toBe(rule)
  })

  it('are needed for Restate to take new code at a known address, and to reset its settings', () => {
    expect(judge(registering(known(manifestOf(withoutExpire)), isPrivate))).toMatchObject({
      answer: 'no',
      blockers: [{ rule: 'change-ignored' }],
      nextSteps: [{ text: expect.stringContaining('ask and register with --force') as string }, {}],
    })
  })

  it('--breaking allows another type, unless calls need the old one', () => {
    const outcome = file(manifestOf(cart({ kind: 'service' })))
    expect(ruleWith({ breaking: true }, registering(outcome))).toBe('nothing-breaks')
    expect(ruleWith({ breaking: true }, registering(outcome, { open: [scheduled] }))).toBe('breaks-callers')
  })

  it('--breaking is needed to remove a handler on Restate 1.6', () => {
    const cluster = registering(file(manifestOf(withoutExpire))).set(facts.adminApi, {
      address: 'http://restate:9070',
      version: '1.6.2',
    })
    expect([ruleWith({}, cluster), ruleWith({ breaking: true }, cluster)]).toEqual([
      'restate-refuses',
      'nothing-breaks',
    ])
  })

  it('--gcp-id-token needs Restate 1.7', () => {
    const on = (version: string) =>
      ruleWith(
        { sendsIdToken: true },
        registering(fresh(cart())).set(facts.adminApi, { address: 'http://restate:9070', version }),
      )
    expect(['1.6.2', '1.7.0'].map(on)).toEqual(['option-unsupported', 'nothing-breaks'])
  })
})

it('does not advise to start an endpoint that denies access', () => {
  const outcome = { kind: 'refused', code: 'META0003', message: "got status code '403 Forbidden'" } as const
  expect(judge(registering(outcome))).toMatchObject({
    because: 'the endpoint denies Restate access',
    nextSteps: [{ text: expect.stringContaining('--gcp-id-token') as string }],
  })
})

it('blames the credentials of Restate if it gets no ID token', () => {
  const message = "error minting GCP ID token for 'https://cart.example/': failed to mint ID token"
  expect(judge(registering({ kind: 'refused', code: 'META0003', message }))).toMatchObject({
    because: 'Restate cannot get an ID token from Google',
    nextSteps: [{ text: expect.stringContaining('Google credentials') as string }],
  })
})

describe('--accept', () => {
  const cluster = registering(fresh(withoutExpire), { ...isPrivate, open: [scheduled] })

  it('accepts only the consequences that it names', () => {
    expect(judge(cluster, ['stuck-calls:Cart/expire', 'public:Mail'])).toMatchObject({
      answer: 'no',
      blockers: [{ consequence: 'public:Cart' }],
      accepted: [{ consequence: 'stuck-calls:Cart/expire' }],
      notes: expect.arrayContaining(['--accept public:Mail matches no consequence.']) as unknown,
    })
  })

  it('leads to a yes with the names in the advice', () => {
    const names = judge(cluster).nextSteps.at(-1)?.text.split(' ').at(-1)?.split(',')
    expect(judge(cluster, names)).toMatchObject({ answer: 'yes', blockers: [], accepted: [{}, {}] })
  })

  it('does not hide what could not be read', () => {
    expect(judge(cluster.lose(facts.subscriptions), ['stuck-calls:Cart/expire', 'public:Cart']).answer).toBe(
      'unknown',
    )
  })
})

it('notes what changes for callers', () => {
  const before = cart({
    handlers: [handlerOf('add'), handlerOf('expire', { input: { type: 'string' } }), handlerOf('old')],
  })
  const after = cart({
    times: { 'idempotency-retention': 2 * dayMs },
    handlers: [
      handlerOf('add', { kind: 'shared', isPublic: false, times: { 'abort-timeout': 5_000 } }),
      handlerOf('expire', { input: { type: 'number' }, output: { type: 'null' } }),
      handlerOf('view'),
    ],
  })
  const state = { latest: [before, cart({ name: 'Mail' })], open: [brief] }
  expect(judge(registering(fresh(after, cart({ name: 'Tax' })), state))).toMatchObject({
    answer: 'yes',
    notes: [
      'Cart/add changes from exclusive to shared.',
      'Cart/add becomes private.',
      'The abort timeout of Cart/add changes from that of its service to 5 s.',
      'The input schema of Cart/expire is incompatible: the input must be number instead of string.',
      'The output schema of Cart/expire changes.',
      'Removes Cart/old: new calls to it will fail.',
      'Adds Cart/view.',
      'The idempotency retention of Cart will change from 1 d to 2 d.',
      'Adds the service Tax.',
      'No call of Cart was seen in the last 1 d.',
      '1 call continues on older code, which may call Cart/old.',
      'dp_1 must keep running for Mail, which this version lacks.',
    ],
  })
})

it.each([true, false])('warns if only the address has shown an unchanged manifest (force: %s)', (force) => {
  const snapshot = registering(known(manifestOf(cart()))).build()
  const ask = (isManifestGiven: boolean) =>
    judgeRegister(snapshot, {
      step: 'register',
      address: 'http://cart:9080',
      accept: [],
      force,
      isManifestGiven,
    })
  expect(ask(false)).toMatchObject({
    answer: 'yes',
    because: expect.stringMatching(/may not have been seen.*--manifest/),
  })
  expect(ask(true).because).not.toContain('may not have been seen')
})

it.each([
  ['http://cart:9080', 'register with --force'],
  ['http://cart-d7fdd74948.shop.svc.cluster.local:9080/', 'change an annotation of its pods'],
])('shows a rollback that works instead of registering %s again', (address, advice) => {
  expect(judge(registering(known(unread, 'dp_0')), [], address).nextSteps[0]?.text).toContain(advice)
})
