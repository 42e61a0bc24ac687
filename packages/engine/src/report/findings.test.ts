import { defineCheck, facts, type FindingDetails } from '@restate-preflight/core'
import { evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import type { Waiver } from '../waive/waiver.ts'
import { compareFindings, findingsOf } from './findings.ts'

const waiver: Waiver = {
  id: 'w',
  check: 'test/recent',
  message: null,
  key: null,
  targets: null,
  reason: 'known',
  owner: null,
  ticket: null,
  createdAt: null,
  expiresAt: '2999-01-01T00:00:00.000Z',
  maxMagnitude: null,
  severity: null,
  cluster: null,
}

type Reported = readonly [summary: string, details?: FindingDetails]

/** The findings of a check that reports the given texts for the cluster. */
const findingsFor = (reports: readonly Reported[], waivers: readonly Waiver[] = []) => {
  const check = defineCheck({
    id: 'test/recent',
    should: 'all deployments are recent',
    facts: { ident: facts.ident },
    run: ({ report }) => reports.forEach(([summary, details]) => report(summary, details)),
  })
  const snapshot = clusterBuilder().build()
  const judgements = evaluateCheck(check, { snapshot, lifecycle: lifecycleOf(snapshot), options: {} }).map(
    ({ target, outcome }) => ({
      target,
      outcome:
        outcome.kind === 'finding'
          ? {
              kind: outcome.kind,
              drafts: outcome.drafts.map((draft) => ({ draft, confirmation: 'not-needed' as const })),
            }
          : outcome,
    }),
  )
  return findingsOf([{ check, judgements, required: true, durationMs: 0 }], snapshot, waivers).graded.map(
    ({ finding }) => finding,
  )
}

describe('the steps of a finding', () => {
  const stepsOf = (name: string, length: number) => Array.from({ length }, (_, index) => `${name} ${index}.`)
  const textsOf = (...fixes: readonly (readonly string[])[]) =>
    findingsFor(fixes.map((fix, index) => [`dp_${index} is old`, { fix }]))[0]?.actions.map(
      ({ text }) => text,
    )

  it('are never cut', () => {
    expect(textsOf(stepsOf('Do', 14))).toEqual(stepsOf('Do', 14))
  })

  it('are left out as a whole if it is merged with too many others, with a note', () => {
    expect(textsOf(stepsOf('Do', 6), stepsOf('Undo', 6))).toEqual([
      ...stepsOf('Do', 6),
      expect.stringContaining('The steps for 1 more case are left out'),
    ])
  })
})

describe('findings of one check about one target', () => {
  it('are merged into one, with the texts and the steps of all', () => {
    const findings = findingsFor([
      ['dp_1 is old', { fix: 'Delete dp_1.' }],
      ['dp_2 is old', { fix: ['Delete dp_2.', 'Check again.'] }],
      ['dp_3 is old', { fix: 'Check again.' }],
    ])
    expect(findings).toMatchObject([
      {
        fingerprint: 'test/recent:reported:cluster=cluster',
        key: null,
        summary: 'dp_1 is old; dp_2 is old; dp_3 is old',
        actions: [{ text: 'Delete dp_1.' }, { text: 'Delete dp_2.' }, { text: 'Check again.' }],
        magnitude: 3,
      },
    ])
  })

  it('are not merged if they have different keys', () => {
    const findings = findingsFor([
      ['dp_1 is old', { key: 'dp_1' }],
      ['dp_2 is old', { key: 'dp_2' }],
      ['dp_2 is unused', { key: 'dp_2' }],
      ['something is wrong'],
    ])
    expect(findings.map(({ fingerprint, key, summary }) => [fingerprint, key, summary])).toEqual([
      ['test/recent:reported:cluster=cluster#dp_1', 'dp_1', 'dp_1 is old'],
      ['test/recent:reported:cluster=cluster#dp_2', 'dp_2', 'dp_2 is old; dp_2 is unused'],
      ['test/recent:reported:cluster=cluster', null, 'something is wrong'],
    ])
    expect(new Set(findings.map(({ id }) => id)).size).toBe(3)
  })

  it('are only covered by a waiver with their key', () => {
    const reports = ['dp_1', 'dp_2'].map((key): Reported => [`${key} is old`, { key }])
    const waivedBy = (own: Partial<Waiver>) =>
      findingsFor(reports, [{ ...waiver, ...own }]).map(({ key, waiver: by }) => [key, by?.id ?? null])
    expect(waivedBy({ message: 'reported', key: 'dp_1' })).toEqual([
      ['dp_1', 'w'],
      ['dp_2', null],
    ])
    expect(waivedBy({ message: 'reported', key: null })).toEqual([
      ['dp_1', null],
      ['dp_2', null],
    ])
    expect(waivedBy({ message: null, key: null })).toEqual([
      ['dp_1', 'w'],
      ['dp_2', 'w'],
    ])
  })
})

it('puts a failure of the cluster before a house rule, unless the rule is more severe', () => {
  const [finding = expect.unreachable()] = findingsFor([['a problem']])
  const of = (check: string, severity: 'high' | 'critical') => ({
    ...finding,
    check,
    fingerprint: check,
    severity,
  })
  const all = [of('acme/owner', 'high'), of('health/node-alive', 'high'), of('zoo/open', 'critical')]
  expect(all.toSorted(compareFindings).map(({ check }) => check)).toEqual([
    'zoo/open',
    'health/node-alive',
    'acme/owner',
  ])
})
