import { type Check, defineCheck, facts, type Severity, type Snapshot } from '@restate-preflight/core'
import { type AbortCause, evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import { buildReport } from './build-report.ts'
import type { JudgedCheck } from '../judge/judged-check.ts'
import type { Report } from './report.ts'
import { describe, expect, it } from 'vitest'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'

const message = {
  summary: 'old: {node}',
  details: '{age} s',
  impact: 'none',
  fix: ['Wait.'],
}

const young = defineCheck({
  id: 'test/young',
  should: 'every node is young',
  severity: 'medium',
  per: 'node',
  facts: { ident: facts.ident },
  settleMs: 0,
  messages: { old: message },
  options: {
    maxAge: { type: 'integer', default: 10_000, minimum: 0, maximum: 1_000_000, summary: 'in seconds' },
  },
  run({ facts, target, options, report, notApplicable }) {
    if (target.id === 'N9') notApplicable('it is N9')
    const { ageSeconds } = facts.ident
    if (ageSeconds > options.maxAge) report('old', { node: target.id, age: ageSeconds })
  },
})

const judge = (check: Check, snapshot: Snapshot, options = {}) =>
  evaluateCheck(check, { snapshot, lifecycle: lifecycleOf(snapshot), options })

/** A check in JavaScript, without compiler errors. */
const brokenBy = (run: (context: { readonly facts: Record<string, never> }) => unknown): Check => ({
  ...young,
  run: run as unknown as Check['run'],
})

describe('evaluateCheck', () => {
  it('judges each target separately', () => {
    const judgements = judge(young, clusterBuilder().down('N2').build(), { maxAge: 100 })
    expect(judgements.map(({ target, outcome }) => [target.id, outcome.kind])).toEqual([
      ['N1', 'finding'],
      ['N2', 'unknown'],
      ['N3', 'finding'],
    ])
  })

  it('skips a target that was deliberately not asked', () => {
    const judgements = judge(young, clusterBuilder().down('N2', 'RP6005').build())
    expect(judgements.map(({ outcome }) => outcome.kind)).toEqual(['pass', 'skipped', 'pass'])
  })

  it('cites the facts that were read', () => {
    const [first] = judge(young, clusterBuilder({ nodes: 1 }).build(), { maxAge: 100 })
    expect(first?.outcome).toMatchObject({
      kind: 'finding',
      drafts: [{ evidence: [{ fact: 'node.ident', subject: 'N1', node: 'N1' }] }],
    })
  })

  it('returns unknown for a fact that is missing from the snapshot', () => {
    const snapshot = clusterBuilder({ nodes: 1 }).forget(facts.ident, 'N1').build()
    expect(judge(young, snapshot)[0]?.outcome).toMatchObject({ kind: 'unknown', error: { code: 'RP6003' } })
  })

  it('skips a check that requires a provisioned cluster', () => {
    expect(judge(young, unprovisionedBuilder().build())).toEqual([
      {
        target: { kind: 'node', id: '*' },
        outcome: { kind: 'skipped', reason: 'the cluster is not provisioned yet' },
      },
    ])
  })

  const foreign = { message: 'old', data: {}, severity: 'critical', targets: [], magnitude: 1, evidence: [] }
  it.each([
    [
      'throws',
      'RP7001',
      () => {
        throw new Error('broken')
      },
    ],
    ['returns a number', 'RP7003', () => 17],
    ['returns a forged finding', 'RP7003', () => [foreign]],
    [
      'changes its input',
      'RP7001',
      ({ facts }: { readonly facts: Record<string, object> }) => {
        Object.assign(facts['ident'] ?? {}, { ageSeconds: 0 })
      },
    ],
    [
      'uses an undeclared fact',
      'RP7001',
      ({ facts }: { readonly facts: Record<string, object> }) => void facts['logs'],
    ],
  ])('returns an error for a check that %s', (_, code, run) => {
    expect(judge(brokenBy(run), clusterBuilder({ nodes: 1 }).build())[0]?.outcome).toMatchObject({
      kind: 'error',
      error: { code, target: 'test/young' },
    })
  })

  it('stops a check that reports without end', () => {
    const flood: Check = {
      ...young,
      run({ report }) {
        for (;;) report('old', { node: 'N1', age: 1 } as never)
      },
    }
    expect(judge(flood, clusterBuilder({ nodes: 1 }).build())[0]?.outcome).toMatchObject({
      kind: 'error',
      error: { code: 'RP7003' },
    })
  })
})

const reportOf = (
  snapshot: Snapshot,
  checks: readonly JudgedCheck[],
  abortedBy: AbortCause | null = null,
): Report =>
  buildReport({
    tool: { name: 'restate-preflight', version: '0.1.0', plugins: [] },
    run: { id: 'r', profile: 'default', abortedBy },
    policy: { failOn: 'high', failOnUnknown: 'required' },
    snapshot,
    lifecycle: lifecycleOf(snapshot),
    checks,
  })

const judged = (check: Check, snapshot: Snapshot, options = {}, severity?: Severity): JudgedCheck => ({
  check,
  required: true,
  durationMs: 1,
  ...(severity === undefined ? {} : { severity }),
  judgements: judge(check, snapshot, options).map(({ target, outcome }) => ({
    target,
    outcome:
      outcome.kind === 'finding'
        ? { kind: 'finding', drafts: outcome.drafts.map((draft) => ({ draft, confirmation: 'not-needed' })) }
        : outcome,
  })),
})

describe('buildReport', () => {
  it('has the verdict ok, grade A with 100 points, and exit code 0 for a healthy cluster', () => {
    const snapshot = clusterBuilder().build()
    expect(reportOf(snapshot, [judged(young, snapshot)])).toMatchObject({
      verdict: 'ok',
      grade: { letter: 'A', score: 100, wouldBe: null },
      coverage: 1,
      gate: { passed: true, exitCode: 0, reasons: [] },
      checks: [{ id: 'test/young', outcome: 'pass', targets: { applicable: 3, judged: 3, affected: 0 } }],
      cluster: { name: 'test', versions: ['1.8.1'], lifecycle: { state: 'serving' } },
    })
  })

  it('merges the same finding for several targets', () => {
    const snapshot = clusterBuilder().build()
    const report = reportOf(snapshot, [judged(young, snapshot, { maxAge: 100 })])
    expect(report.findings).toHaveLength(1)
    expect(report.findings[0]).toMatchObject({
      fingerprint: 'test/young:old:node=N1,node=N2,node=N3',
      message: 'old',
      key: null,
      summary: 'old: n1 (N1), n2 (N2) and n3 (N3)',
      details: '3600 s',
      actions: [{ text: 'Wait.' }],
      magnitude: 3,
    })
    expect(report).toMatchObject({ verdict: 'degraded', gate: { passed: true, exitCode: 0 } })
  })

  it('is inconclusive, without a grade, if a required check could not judge a target', () => {
    const snapshot = clusterBuilder().down('N2').build()
    expect(reportOf(snapshot, [judged(young, snapshot)])).toMatchObject({
      verdict: 'inconclusive',
      grade: { letter: null, score: null, wouldBe: { letter: 'A', score: 100 } },
      coverage: 2 / 3,
      gate: { passed: false, exitCode: 3 },
      errors: [{ code: 'RP2101' }],
    })
  })

  it('passes without the nodes that only this machine cannot reach, and lists them', () => {
    const snapshot = clusterBuilder().down('N2', 'RP6006').build()
    expect(reportOf(snapshot, [judged(young, snapshot)])).toMatchObject({
      verdict: 'ok',
      gate: { passed: true, exitCode: 0 },
      checks: [{ outcome: 'pass', outOfReach: [{ kind: 'node', id: 'N2' }] }],
      errors: [{ code: 'RP6006' }],
    })
  })

  it('uses the configured severity', () => {
    const snapshot = clusterBuilder().build()
    const report = reportOf(snapshot, [judged(young, snapshot, { maxAge: 100 }, 'critical')])
    expect(report).toMatchObject({
      verdict: 'failing',
      gate: { exitCode: 1 },
      findings: [{ severity: 'critical' }],
    })
  })

  it('is inconclusive if nothing was judged', () => {
    const snapshot = clusterBuilder().build()
    expect(reportOf(snapshot, [])).toMatchObject({
      verdict: 'inconclusive',
      coverage: 0,
      gate: { exitCode: 3 },
    })
  })

  it('is never ok if the run was aborted', () => {
    const snapshot = clusterBuilder().build()
    expect(reportOf(snapshot, [judged(young, snapshot)], 'deadline')).toMatchObject({
      verdict: 'inconclusive',
      run: { aborted: true },
      gate: { passed: false, exitCode: 3 },
    })
  })

  it('does not depend on the order of checks', () => {
    const snapshot = clusterBuilder().build()
    const other = { ...young, id: 'test/another' }
    const checks = [judged(young, snapshot, { maxAge: 1 }), judged(other, snapshot, { maxAge: 1 })]
    expect(reportOf(snapshot, checks.toReversed())).toEqual(reportOf(snapshot, checks))
  })
})
