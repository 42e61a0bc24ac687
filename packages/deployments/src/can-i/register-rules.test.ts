import { globSync, readFileSync } from 'node:fs'
import { defineCheck, facts } from '@restate-preflight/core'
import { deploymentFacts, type ServiceContract } from '@restate-preflight/core/host'
import { type ClusterBuilder, deployment, openCalls, service } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { cart, handlerOf, manifestOf, registering } from '../../test/deployments.ts'
import { judgeRegister } from './judge-register.ts'
import { registerRules } from './register-rules.ts'
import type { RegisterQuestion } from './register-situation.ts'

const judge = (cluster: ClusterBuilder, question: Partial<RegisterQuestion>) =>
  judgeRegister(cluster.build(), { step: 'register', address: 'http://cart:9080', accept: [], ...question })

const earlier = (...services: readonly ServiceContract[]) =>
  ({
    kind: 'known',
    deployment: 'dp_0',
    registered: manifestOf(...services),
    manifest: manifestOf(...services),
    ignored: [],
  }) as const
const fresh = (one: ServiceContract) => ({ kind: 'new', manifest: manifestOf(one) }) as const

const rollback = { force: true, accept: ['rollback'] }
const [mail, withoutExpire] = [cart({ name: 'Mail' }), cart({ handlers: [handlerOf('add')] })]
const scheduled = openCalls({ handler: 'expire', deployment: null, status: 'scheduled' })
const registered = registering(fresh(cart()))
  .set(facts.services, [service()])
  .set(facts.deployments, [deployment()])
const crashing = defineCheck({
  id: 'acme/crashes',
  should: 'it runs',
  facts: { services: facts.services },
  run() {
    throw new Error('no rules')
  },
})
const freeze = defineCheck({
  id: 'acme/freeze',
  should: 'no freeze is on',
  facts: { step: facts.step },
  run: ({ report }) => report('A freeze is on', { notNow: true }),
})

it.each<[string, string, ClusterBuilder, Partial<RegisterQuestion>]>([
  [
    'yes nothing-breaks',
    'a rollback that removes a handler in use',
    registering(earlier(withoutExpire), { open: [scheduled] }),
    rollback,
  ],
  [
    'no setting-reset',
    'a rollback that makes a private service public',
    registering(earlier(cart()), { latest: [cart({ isPublic: false })] }),
    rollback,
  ],
  [
    'no not-the-earlier-code',
    'a rollback to an address with other code',
    registering({ ...earlier(cart()), manifest: manifestOf(withoutExpire) }),
    rollback,
  ],
  [
    'no undoes-several-releases',
    'a rollback of services that were released apart',
    registering(earlier(cart(), mail)).set(deploymentFacts.registration, {
      outcome: earlier(cart(), mail),
      latest: [
        { ...cart(), deployment: 'dp_1' },
        { ...mail, deployment: 'dp_2' },
      ],
    }),
    rollback,
  ],
  [
    'no calls-killed',
    'a policy that starts to kill',
    registering(fresh(cart({ retries: { maxAttempts: 3, onMaxAttempts: 'kill' } }))),
    {},
  ],
  [
    'unknown handler-may-be-needed',
    'a removal while a call waits',
    registering(fresh(withoutExpire), { open: [openCalls()] }),
    {},
  ],
  [
    'unknown custom-check-unknown',
    'a required check that crashes',
    registered,
    { checks: [{ check: crashing, required: true, options: {} }] },
  ],
  [
    'not-now custom-check-not-now',
    'a freeze',
    registered,
    { checks: [{ check: freeze, required: true, options: {} }] },
  ],
])('answers %s for %s', (expected, _, cluster, question) => {
  const { answer, rule } = judge(cluster, question)
  expect(`${answer} ${rule}`).toBe(expected)
})

it('says first how to release the same code again, under the custom checks', () => {
  const [first] = judge(registering(earlier(cart())), {}).nextSteps
  expect(first?.text).toMatch(/^To release this code again.* with --force, or/)
})

it.each(registerRules.map(({ name }) => name))('has a test that names the rule %s', (name) => {
  const tests = globSync(`${import.meta.dirname}/*.test.ts`).map((file) => readFileSync(file, 'utf8'))
  expect(tests.some((text) => new RegExp(`[' ]${name}'`).test(text))).toBe(true)
})
