import { facts } from '@restate-preflight/core'
import { evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import { failingCalls, service } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { withGroups } from '../../../test/with-services.ts'
import { callsSucceed } from './calls-succeed.ts'

it.each([
  ['Cart', 'high'],
  ['Mail', 'medium'],
])('rates a paused call of %s as %s while the calls of Cart stand still', (caller, severity) => {
  const snapshot = withGroups(
    [100, 'succeeded', [600, 61]],
    [20, 'waiting', [60, 3]],
    [1, 'paused', [60, 60], { service: 'Bank', caller }],
  )
    .change(facts.services, (all) => [...all, service({ name: 'Bank' })])
    .set(facts.failingCalls, [failingCalls({ service: 'Bank', status: 'paused', count: 1 })])
    .build()
  const drafts = evaluateCheck(callsSucceed, {
    snapshot,
    lifecycle: lifecycleOf(snapshot),
    options: {},
  }).flatMap(({ outcome }) => (outcome.kind === 'finding' ? outcome.drafts : []))
  expect(drafts.find(({ message }) => message === 'paused')?.severity).toBe(severity)
})
