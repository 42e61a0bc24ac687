import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Finding, Severity } from '@restate-preflight/core'
import { severities } from '@restate-preflight/core/host'
import { gradeOf, gradeMarkOf, type GradedFinding } from './grade.ts'

const finding = (severity: Severity, details: Partial<Finding> = {}): Finding => ({
  id: 'f-1',
  fingerprint: 'a/b:c:',
  check: 'a/b',
  message: 'c',
  key: null,
  severity,
  summary: '',
  details: '',
  impact: '',
  actions: [],
  targets: [],
  magnitude: 1,
  evidence: [],
  confirmation: 'confirmed',
  waiver: null,
  causedBy: null,
  note: null,
  ...details,
})

const graded = (severity: Severity, spread: number): GradedFinding => ({ finding: finding(severity), spread })

const gradedFindings = fc.array(
  fc.record({
    finding: fc.constantFrom(...severities).map((severity) => finding(severity)),
    spread: fc.double({ min: 0.001, max: 1, noNaN: true }),
  }),
  { maxLength: 40 },
)

describe('markOf', () => {
  // The examples from the design document.
  it.each([
    ['nothing', [], { letter: 'A', score: 100 }],
    ['an info', [graded('info', 1)], { letter: 'A', score: 100 }],
    ['one low on 1 of 24', [graded('low', 1 / 24)], { letter: 'B', score: 94 }],
    ['one high on 3 of 24', [graded('high', 3 / 24)], { letter: 'D', score: 58 }],
    ['one high on all', [graded('high', 1)], { letter: 'D', score: 54 }],
    ['two highs on all', [graded('high', 1), graded('high', 1)], { letter: 'D', score: 47 }],
    ['one critical on 1 of 24', [graded('critical', 1 / 24)], { letter: 'F', score: 38 }],
    ['a hundred lows', Array.from({ length: 100 }, () => graded('low', 1)), { letter: 'B', score: 80 }],
  ] as const)('marks %s', (_, findings, mark) => {
    expect(gradeMarkOf(findings)).toEqual(mark)
  })

  it('never rises when a finding is added, nor falls when one is fixed', async () => {
    await fc.assert(
      fc.property(gradedFindings, fc.nat(), (findings, pick) => {
        fc.pre(findings.length > 0)
        const without = findings.toSpliced(pick % findings.length, 1)
        expect(gradeMarkOf(findings).score).toBeLessThanOrEqual(gradeMarkOf(without).score)
      }),
    )
  })

  it('never falls when a finding is waived', async () => {
    const waiver = { id: 'w', reason: 'r', owner: null, ticket: null, expiresAt: '2026-12-24T18:00:00.000Z' }
    await fc.assert(
      fc.property(gradedFindings, fc.nat(), (findings, pick) => {
        fc.pre(findings.length > 0)
        const index = pick % findings.length
        const accepted = findings.map((entry, i) =>
          i === index ? { ...entry, finding: { ...entry.finding, waiver } } : entry,
        )
        expect(gradeMarkOf(accepted)).toEqual(gradeMarkOf(findings.toSpliced(index, 1)))
        expect(gradeMarkOf(accepted).score).toBeGreaterThanOrEqual(gradeMarkOf(findings).score)
      }),
    )
  })

  it('never rises when a finding affects more targets', async () => {
    await fc.assert(
      fc.property(gradedFindings, fc.nat(), (findings, pick) => {
        fc.pre(findings.length > 0)
        const index = pick % findings.length
        const wider = findings.map((entry, i) => (i === index ? { ...entry, spread: 1 } : entry))
        expect(gradeMarkOf(wider).score).toBeLessThanOrEqual(gradeMarkOf(findings).score)
      }),
    )
  })

  it('does not depend on order', async () => {
    await fc.assert(
      fc.property(gradedFindings, (findings) => {
        expect(gradeMarkOf(findings.toReversed())).toEqual(gradeMarkOf(findings))
      }),
    )
  })

  it('has the letter of the worst severity, regardless of the number of other findings', async () => {
    const letters = { info: 'A', low: 'B', medium: 'C', high: 'D', critical: 'F' }
    await fc.assert(
      fc.property(gradedFindings, (findings) => {
        const worst = severities.findLast((severity) =>
          findings.some((entry) => entry.finding.severity === severity),
        )
        expect(gradeMarkOf(findings).letter).toBe(letters[worst ?? 'info'])
      }),
    )
  })

  it('ignores transient findings', () => {
    const transient = { finding: finding('critical', { confirmation: 'transient' }), spread: 1 }
    expect(gradeMarkOf([transient])).toEqual({ letter: 'A', score: 100 })
  })
})

describe('gradeOf', () => {
  it('withholds the mark and keeps it as an upper bound', () => {
    expect(gradeOf({ letter: 'C', score: 70 }, true)).toEqual({
      letter: null,
      score: null,
      wouldBe: { letter: 'C', score: 70 },
    })
  })
})
