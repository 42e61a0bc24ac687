import { defineCheck, facts, type FindingDetails } from '@restate-preflight/core'
import { evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { findingsOf } from './findings.ts'
import type { JudgedCheck } from '../judge/judged-check.ts'

const snapshot = clusterBuilder().build()

const judge = (
  name: string,
  details: FindingDetails,
  confirmation: 'confirmed' | 'transient',
): JudgedCheck => {
  const check = defineCheck({
    id: `test/${name}`,
    should: 'it holds',
    facts: { ident: facts.ident },
    run: ({ report }) => report(name, details),
  })
  const results = evaluateCheck(check, { snapshot, lifecycle: lifecycleOf(snapshot), options: {} })
  const judgements = results.map(({ target, outcome }) => {
    if (outcome.kind !== 'finding') return expect.unreachable()
    return {
      target,
      outcome: { ...outcome, drafts: outcome.drafts.map((draft) => ({ draft, confirmation })) },
    }
  })
  return { check, judgements, required: true, durationMs: 0 }
}

const follows = [{ check: 'test/cause', target: { kind: 'cluster', id: 'cluster' } }] as const
const lasting = judge('lasting', { severity: 'high', follows }, 'confirmed')
const gone = judge('gone', { severity: 'critical', follows }, 'transient')
const unrelated = judge('unrelated', { severity: 'critical' }, 'confirmed')

it.for([
  ['no consequence', [unrelated], 'medium'],
  ['a transient consequence', [gone], 'medium'],
  ['a lasting and a transient consequence', [gone, lasting], 'high'],
] as const)('gives a cause with %s the severity of what lasts', ([, others, expected]) => {
  const { graded } = findingsOf(
    [judge('cause', { severity: 'medium' }, 'confirmed'), ...others],
    snapshot,
    [],
  )
  expect(graded.find(({ finding }) => finding.check === 'test/cause')?.finding.severity).toBe(expected)
})
