import { errorRecord, type Target } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { alive } from '../../test/runs.ts'
import type { ConfirmedOutcome } from '../judge/judged-check.ts'
import { isJudgedOn } from './judged-on.ts'

type Kind = 'node' | 'partition' | 'log'

const pass: ConfirmedOutcome = { kind: 'pass' }
const unknown: ConfirmedOutcome = { kind: 'unknown', error: errorRecord('RP3001') }
const listTargets = (kind: Kind, ...ids: readonly string[]): readonly Target[] =>
  ids.map((id) => ({ kind, id }))

/** The cluster has the nodes N1 to N3, and the partitions and logs 0 to 3. */
const isJudged = (
  per: Kind,
  outcomes: Record<string, ConfirmedOutcome>,
  targets: readonly Target[] | null,
) => {
  const judgements = Object.entries(outcomes).map(([id, outcome]) => ({ target: { kind: per, id }, outcome }))
  const judged = { check: { ...alive, per }, required: true, durationMs: 0, judgements }
  return isJudgedOn(judged, targets, clusterBuilder().build())
}

it.each<[string, readonly Target[] | null, boolean]>([
  ['all targets', null, false],
  ['the first node', listTargets('node', 'N1'), true],
  ['both nodes', listTargets('node', 'N1', 'N2'), false],
  [
    'the first node and its partition',
    [...listTargets('node', 'N1'), ...listTargets('partition', '0')],
    true,
  ],
])('with a result for one of two nodes, says whether it has one for %s', (_, targets, expected) => {
  expect(isJudged('node', { N1: pass, N2: unknown }, targets)).toBe(expected)
})

it.each<[Kind, string, string]>([
  ['node', 'N3', 'N4'],
  ['partition', '3', '4'],
  ['log', '3', '4'],
])('counts a %s without a result as checked only if it was removed', (kind, listed, removed) => {
  const outcomes = kind === 'node' ? { N1: pass, N2: unknown } : { 1: pass, 2: unknown }
  expect(isJudged(kind, outcomes, listTargets(kind, listed))).toBe(false)
  expect(isJudged(kind, outcomes, listTargets(kind, removed))).toBe(true)
})
