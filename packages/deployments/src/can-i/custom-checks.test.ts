import { type Check, defineCheck, facts } from '@restate-preflight/core'
import { dayMs, type ServiceContract } from '@restate-preflight/core/host'
import type { Waiver } from '@restate-preflight/engine'
import { deployment, service } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { cart, manifestOf, registering } from '../../test/deployments.ts'
import { judgeRegister } from './judge-register.ts'
import type { RegisterQuestion } from './register-situation.ts'

const servicesPrivate = (hasKey = true) =>
  defineCheck({
    id: 'acme/private',
    should: 'no service is public',
    facts: { services: facts.services },
    run({ facts: { services }, report }) {
      for (const { name } of services.filter(({ isPublic }) => isPublic))
        report(`${name} is public`, { ...(hasKey && { key: name }), fix: 'Make it private.' })
    },
  })

const mail = cart({ name: 'Mail' })

/** The public service `Cart` is registered. */
const judge = (check: Check, added: ServiceContract, question: Partial<RegisterQuestion> = {}) =>
  judgeRegister(
    registering({ kind: 'new', manifest: manifestOf(added) })
      .set(facts.services, [service()])
      .set(facts.deployments, [deployment()])
      .build(),
    {
      step: 'register',
      address: 'http://mail',
      accept: [],
      checks: [{ check, required: true, options: {} }],
      ...question,
    },
  )

it.each([true, false])(
  'refuses a new finding, and notes an old one only for its own services (with keys: %s)',
  (hasKey) => {
    expect(judge(servicesPrivate(hasKey), mail)).toMatchObject({
      rule: 'custom-check',
      blockers: [
        { reason: 'the check acme/private would fail: Mail is public', consequence: 'check:acme/private' },
      ],
      nextSteps: [{ text: 'Make it private.' }, {}],
      notes: ['Adds the service Mail.'],
    })
    expect(judge(servicesPrivate(hasKey), cart())).toMatchObject({
      answer: 'yes',
      notes: expect.arrayContaining(['acme/private already reports: Cart is public.']) as unknown,
    })
  },
)

it('allows a finding that is accepted, waived or of low severity', () => {
  const check = servicesPrivate()
  const waiver: Waiver = {
    owner: null,
    ticket: null,
    createdAt: null,
    maxMagnitude: null,
    severity: null,
    cluster: null,
    id: 'w1',
    check: check.id,
    message: 'reported',
    key: 'Mail',
    targets: null,
    reason: 'intended',
    expiresAt: '2999-01-01T00:00:00Z',
  }
  const questions: readonly Partial<RegisterQuestion>[] = [
    { accept: ['check:acme/private'] },
    { waivers: [waiver] },
    { checks: [{ check, required: true, options: {}, severity: 'low' }] },
    { waivers: [{ ...waiver, expiresAt: '2000-01-01T00:00:00Z' }] },
  ]
  expect(questions.map((question) => judge(check, mail, question).answer)).toEqual([
    'yes',
    'yes',
    'yes',
    'no',
  ])
  const broken: Check = { ...check, run: ({ unknown }) => unknown('the catalog is down') }
  const whole = { ...waiver, message: null, key: null }
  expect([waiver, whole].map((one) => judge(broken, mail, { waivers: [one] }).answer)).toEqual([
    'unknown',
    'yes',
  ])
})

it('shows a check the registry as Restate would', () => {
  const seen: unknown[] = []
  const check = defineCheck({
    id: 'acme/spy',
    should: 'it sees the registry',
    facts: { services: facts.services, deployments: facts.deployments },
    run: ({ facts: { services, deployments } }) => void seen.push({ services, deployments }),
  })
  judge(check, cart({ times: { 'idempotency-retention': 1.5 * dayMs + 500 } }))
  expect(seen[0]).toMatchObject({
    services: [
      { deployment: 'dp_new', revision: 2, idempotencyRetention: '1d 12h 500ms', abortTimeout: '10m' },
    ],
    deployments: [{ id: 'dp_1' }, { id: 'dp_new', address: 'http://mail/', services: ['Cart'] }],
  })
  const options = { flags: ['--metadata=release=3'], headerNames: ['x-team'] }
  seen.length = 0
  judge(check, mail, { options })
  expect(seen[0]).toMatchObject({ deployments: [{ id: 'dp_1' }, { ...options, revisions: [1] }] })
  expect(judge(check, mail, { address: null }).notes).toContain(
    `${check.id} did not run: it reads deployments, and a manifest has no address.`,
  )
})

const noForce = defineCheck({
  id: 'acme/no-force',
  should: 'no deployment is overwritten',
  facts: { step: facts.step },
  run({ facts: { step }, report }) {
    if (step.force === true) report(`${step.address} is forced`)
  },
})

it('shows a check the address and --force', () => {
  expect(judge(noForce, mail, { force: true }).because).toBe('http://mail is forced (acme/no-force)')
  expect(judge(noForce, mail).answer).toBe('yes')
})

it.each([noForce, servicesPrivate()])(
  'does not let --accept rollback override $id at a new address',
  (check) => {
    expect(judge(check, mail, { force: true, accept: ['rollback'] }).rule).toBe('custom-check')
    expect(judge(check, mail, { force: true, accept: ['rollback', `check:${check.id}`] }).answer).toBe('yes')
  },
)

it('is unknown if a check throws', () => {
  const check = { ...servicesPrivate(), run: () => JSON.parse('') as unknown }
  expect(judge(check, mail)).toMatchObject({ answer: 'unknown', blockers: [{ error: { code: 'RP7001' } }] })
})

it('quotes the finding of today, and refuses it only if its magnitude grows', () => {
  const exposed = (hasMagnitude: boolean) =>
    defineCheck({
      id: 'acme/exposed',
      should: 'no handler is public',
      facts: { services: facts.services },
      run({ facts: { services }, report }) {
        for (const { name, handlers } of services)
          report(`${name} exposes ${handlers.map((one) => one.name).join()}`, {
            key: name,
            magnitude: hasMagnitude ? handlers.length : 1,
          })
      },
    })
  expect(judge(exposed(false), cart()).notes).toContain('acme/exposed already reports: Cart exposes add.')
  expect(judge(exposed(true), cart()).answer).toBe('no')
})

it('shows the details and the impact of a new finding', () => {
  const check = defineCheck({
    id: 'acme/one-service',
    should: 'there is one service',
    facts: { services: facts.services },
    messages: { more: { summary: 'There are more', details: 'Mail is new.', impact: 'The bill grows.' } },
    run({ facts: { services }, report }) {
      if (services.length > 1) report('more', {})
    },
  })
  expect(judge(check, mail).blockers).toMatchObject([{ details: ['Mail is new.', 'The bill grows.'] }])
})
