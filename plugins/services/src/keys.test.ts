/** A waiver applies to one key. Without it, the waiver for one service or deployment would also hide the others. */
import type { Check } from '@restate-preflight/core'
import { evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import { type ClusterBuilder, failingCalls, invocations, openCalls } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { deadlockKeys, failOnKeys, removeHandler, withRelease } from '../test/locked-keys.ts'
import { withFailing } from '../test/with-services.ts'
import { callsSucceed } from './checks/calls-succeed/calls-succeed.ts'
import { deploymentsAnswer } from './checks/deployments-answer/deployments-answer.ts'
import { deploymentsRegistered } from './checks/deployments-registered/deployments-registered.ts'
import { handlersExist } from './checks/handlers-exist/handlers-exist.ts'
import { noDeadlocks } from './checks/no-deadlocks/no-deadlocks.ts'

it.each<[string, string, Check, ClusterBuilder]>([
  ['an outage', 'Cart', callsSucceed, failOnKeys(withRelease)],
  ['paused calls', 'Cart', callsSucceed, withFailing([failingCalls({ status: 'paused' })])],
  ['a silent deployment', 'dp_1', deploymentsAnswer, withFailing([failingCalls({ code: 'RT0010' })])],
  [
    'a removed deployment',
    'dp_9',
    deploymentsRegistered,
    withFailing([], invocations([openCalls({ deployment: 'dp_9' })])),
  ],
  ['a removed handler', 'Cart/add', handlersExist, removeHandler(withRelease)],
  ['a deadlock', 'Cart/add', noDeadlocks, deadlockKeys(withRelease)],
])('a finding about %s has the key %s', (_, key, check, builder) => {
  const snapshot = builder.build()
  const keys = evaluateCheck(check, { snapshot, lifecycle: lifecycleOf(snapshot), options: {} }).flatMap(
    ({ outcome }) => (outcome.kind === 'finding' ? outcome.drafts.map((draft) => draft.key) : []),
  )
  expect(new Set(keys)).toEqual(new Set([key]))
})
