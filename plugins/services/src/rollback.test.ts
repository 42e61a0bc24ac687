import { facts, type FindingDraft } from '@restate-preflight/core'
import { evaluateCheck, lifecycleOf, toAction } from '@restate-preflight/core/host'
import {
  type ClusterBuilder,
  failingCalls,
  handler,
  invocations,
  openCalls,
} from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import {
  deadlockKeys,
  failOnKeys,
  fillSlots,
  type Incident,
  removeHandler,
  withRelease,
} from '../test/locked-keys.ts'
import plugin from './plugin.ts'

/** The finding that the report keeps: one that explains the outage, or else the one that shows it. */
const findOutage = (cluster: ClusterBuilder) => {
  const snapshot = cluster.build()
  const lifecycle = lifecycleOf(snapshot)
  const drafts: FindingDraft[] = []
  for (const check of plugin.checks) {
    for (const { outcome } of evaluateCheck(check, { snapshot, lifecycle, options: {} }))
      if (outcome.kind === 'finding') drafts.push(...outcome.drafts)
  }
  const draft = drafts.find(({ causes = [] }) => causes.length > 0) ?? drafts.find(({ shows }) => shows)
  const steps = [draft?.texts.fix ?? []].flat().map(toAction)
  return {
    message: draft?.message,
    beginning: draft?.data['beginning'],
    goesBack: steps.some(({ command }) => command?.endsWith('--accept rollback')),
    firstStep: steps[0],
  }
}

const young = (incident: Incident): Incident => ({ ...incident, lasts: 40 })
const refused = { code: 'RT0010', kind: 'unreachable' } as const

describe.for<readonly [string, string, (incident: Incident) => ClusterBuilder]>([
  ['keys that failing calls have just locked', 'all-stuck', (incident) => failOnKeys(young(incident))],
  ['keys that stay locked', 'retried', failOnKeys],
  ['keys that pinned calls lock', 'retried', (incident) => failOnKeys(incident, { deployment: 'dp_2' })],
  ['paused calls', 'paused', (incident) => failOnKeys(incident, { status: 'paused' })],
  ['an endpoint that is down', 'silent', (incident) => failOnKeys(incident, refused)],
  ['a deadlock', 'deadlock', deadlockKeys],
  ['calls that hang in all slots', 'none-start', fillSlots],
  ['a handler that was removed', 'missing', removeHandler],
])('an outage with %s', ([, message, provoke]) => {
  it('has the name of its release and the steps back', () => {
    const beginning = expect.stringContaining('It began with revision 8,')
    expect(findOutage(provoke(withRelease))).toMatchObject({ message, beginning, goesBack: true })
  })

  it('has neither if it began two hours after the release', () => {
    const found = findOutage(provoke({ ...withRelease, begins: 7_200 }))
    expect(found).toMatchObject({ message, beginning: '', goesBack: false })
  })
})

it.for<readonly [string, string, ClusterBuilder]>([
  ['calls fail on the previous deployment', 'retried', failOnKeys(withRelease, { deployment: 'dp_1' })],
  ['these calls have just begun to', 'all-stuck', failOnKeys(young(withRelease), { deployment: 'dp_1' })],
  [
    'the previous endpoint was stopped',
    'silent',
    failOnKeys(withRelease, { ...refused, deployment: 'dp_1' }),
  ],
  [
    'the previous deployment was removed',
    'removed',
    failOnKeys(withRelease, { deployment: 'dp_0' }).set(
      facts.invocations,
      invocations([openCalls({ deployment: 'dp_0', status: 'backing-off', count: 5 })]),
    ),
  ],
  ['an operator has paused the calls', 'paused', failOnKeys(withRelease, { status: 'paused', reason: null })],
  ['another service hangs in all slots', 'none-start', fillSlots(withRelease, 'Mail')],
])('a rollback is not advised if %s', ([, message, cluster]) => {
  expect(findOutage(cluster)).toMatchObject({ message, goesBack: false })
})

const old = { deployment: 'dp_1', oldestSeconds: 5_000, queued: 1 }

it.for<readonly [string, (cluster: ClusterBuilder) => ClusterBuilder]>([
  ['fails', (cluster) => cluster.set(facts.failingCalls, [failingCalls(old)])],
  ['gets no answer', (cluster) => cluster.set(facts.failingCalls, [failingCalls({ ...old, ...refused })])],
  [
    'was paused',
    (cluster) => cluster.set(facts.failingCalls, [failingCalls({ ...old, status: 'paused', reason: null })]),
  ],
  ['is deadlocked', (cluster) => cluster.set(facts.deadlockedCalls, [{ ...openCalls(), ...old }])],
  [
    'has lost its deployment',
    (cluster) =>
      cluster.set(
        facts.invocations,
        invocations([openCalls({ deployment: 'dp_0' }), openCalls({ deployment: 'dp_2', count: 5 })]),
      ),
  ],
])('an old call that %s does not hide a release whose calls hang', ([, addOldCall]) => {
  const cluster = addOldCall(deadlockKeys(withRelease).set(facts.deadlockedCalls, []))
  expect(findOutage(cluster)).toMatchObject({ message: 'all-stuck', goesBack: true })
})

describe('the first step for calls that wait for their keys', () => {
  it('leads to the error of the handler that holds them', () => {
    const cluster = failOnKeys(young(withRelease), { handler: 'pay' }).change(facts.services, (all) =>
      all.map((one) => ({ ...one, handlers: [handler(), handler({ name: 'pay' })] })),
    )
    expect(
      findOutage(cluster.set(facts.outageLimits, [{ service: 'Cart', handler: 'pay', isOff: true }]))
        .firstStep,
    ).toEqual({
      text: 'Find and fix the cause of the error that keeps the keys locked:',
      command: 'restate-preflight calls Cart/pay',
    })
  })

  it('is about the queue if a failing call holds up only a few of them', () => {
    const cluster = deadlockKeys(young(withRelease))
      .set(facts.deadlockedCalls, [])
      .set(facts.failingCalls, [failingCalls({ deployment: 'dp_2', oldestSeconds: 20, queued: 1 })])
    expect(findOutage(cluster).firstStep?.text).toMatch(/^If the queue moves/)
  })
})
