import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { errorRecord, type Finding, type Severity } from '@restate-preflight/core'
import { severities } from '@restate-preflight/core/host'
import type { GatePolicy, PolicyRules } from './verdict.ts'
import { gateOf, isAwaited, type GateEvidence } from './gate.ts'
import type { CheckReport } from './report.ts'
import { broken, check, evidence, found, policy, skipped } from '../../test/gates.ts'

const waived = found('high', {
  id: 'f-waived',
  waiver: { id: 'w', reason: 'r', owner: null, ticket: null, expiresAt: '2026-12-24T12:00:00.000Z' },
})

/** A check with one judged target and one that is unknown for a reason. */
const unknownBecauseOf = (causedBy: string | null) =>
  check('health/b', {
    outcome: 'unknown',
    unknown: [{ target: { kind: 'node', id: 'N3' }, error: errorRecord('RP2101'), causedBy }],
    targets: { applicable: 2, judged: 1, affected: 0 },
  })

describe('an unknown check', () => {
  const judge = (causedBy: string | null, rules: PolicyRules = {}) =>
    gateOf(
      evidence({ findings: [waived], checks: [check('health/a'), unknownBecauseOf(causedBy)] }),
      policy(rules, { failOnUnknown: 'required' }),
    ).verdict

  it('is accepted if it follows from a waived finding', () => {
    expect(judge('f-waived')).toBe('ok')
    expect(judge('f-waived', { requiredChecks: ['health/*'] })).toBe('ok')
  })

  it('is not accepted if only one of its unknown targets follows from a waived finding', () => {
    const unknown = ['f-waived', null].flatMap((cause) => unknownBecauseOf(cause).unknown)
    const own = evidence({ findings: [waived], checks: [{ ...unknownBecauseOf(null), unknown }] })
    expect(gateOf(own, policy({}, { failOnUnknown: 'required' })).gate.exitCode).toBe(3)
  })

  it('makes the gate inconclusive if it follows from anything else', () => {
    expect(judge(null)).toBe('inconclusive')
    expect(judge('f-other')).toBe('inconclusive')
  })
})

describe('a run that asks whether calls work', () => {
  const unproven = { partitions: { source: null, isNeeded: true } } as const
  const outage = { check: 'health/partition-led' }
  const unanswered = found('medium', { check: 'services/calls-succeed', isInconclusive: true })

  it.each<readonly [string, Partial<GateEvidence>, Partial<GatePolicy>, string]>([
    ['passes on the leaders', { partitions: { source: 'leaders', isNeeded: true } }, {}, 'ok'],
    ['does not pass without evidence', unproven, {}, 'inconclusive'],
    ['does not pass without evidence if no finding fails', unproven, { failOn: 'never' }, 'inconclusive'],
    ['goes ahead if unknowns are ignored', unproven, { failOnUnknown: 'never' }, 'ok'],
    [
      'never passes without contact',
      { ...unproven, state: 'no-contact' },
      { failOnUnknown: 'never' },
      'inconclusive',
    ],
    [
      'is not excused by a momentary finding',
      { ...unproven, findings: [found('high', { ...outage, confirmation: 'transient' })] },
      {},
      'inconclusive',
    ],
    ['leaves an outage to its waiver', { ...unproven, findings: [{ ...waived, ...outage }] }, {}, 'ok'],
    [
      'is not excused by a waiver for a service',
      { ...unproven, findings: [{ ...waived, check: 'services/protocol-supported' }] },
      {},
      'inconclusive',
    ],
    [
      'is not excused by an advisory outage',
      { ...unproven, findings: [found('critical', { ...outage, advisory: true })] },
      {},
      'inconclusive',
    ],
    [
      'is not excused by a medium finding',
      { ...unproven, findings: [found('medium', outage)] },
      {},
      'inconclusive',
    ],
    ['is not excused by a waived custom check', { ...unproven, findings: [waived] }, {}, 'inconclusive'],
    ['does not pass a handler that has never answered', { findings: [unanswered] }, {}, 'inconclusive'],
    ['ignores that handler on request', { findings: [unanswered] }, { failOnUnknown: 'never' }, 'degraded'],
    ['fails on that handler in an audit', { findings: [unanswered] }, { failOn: 'medium' }, 'failing'],
    ['lets a deployment cure that handler', { findings: [{ ...unanswered, advisory: true }] }, {}, 'ok'],
  ])('%s', (_, details, rules, verdict) => {
    expect(gateOf(evidence(details), policy({}, { failOnUnknown: 'required', ...rules })).verdict).toBe(
      verdict,
    )
  })

  it('only advises ignoring unknowns where that would pass', () => {
    const judge = (state: GateEvidence['state'], failOnUnknown: GatePolicy['failOnUnknown']) =>
      gateOf(evidence({ ...unproven, state }), policy({}, { failOnUnknown })).gate
    expect(judge('serving', 'required').reasons[0]?.text).toContain('--fail-on-unknown never')
    expect(judge('no-contact', 'required').reasons[0]?.text).toBe('the cluster does not answer')
    expect(judge('serving', 'never').rules).toContainEqual({
      name: 'partitions-work',
      limit: 'optional',
      actual: 'none',
      held: true,
    })
  })
})

const mediums = [found('medium'), found('medium'), found('low')]

describe('a policy', () => {
  it.each<readonly [string, PolicyRules, Partial<GateEvidence>, string, readonly string[]]>([
    ['is empty', {}, {}, 'ok', []],
    [
      'allows this number of findings',
      { maxFindings: { medium: 2, low: 3 } },
      { findings: mediums },
      'degraded',
      [],
    ],
    [
      'also counts more severe findings',
      { maxFindings: { low: 2 } },
      { findings: mediums },
      'failing',
      ['max-findings-low 2 3'],
    ],
    [
      'ignores findings that do not count',
      { maxFindings: { low: 0 } },
      {
        findings: [
          found('info'),
          found('low', { causedBy: 'f-1' }),
          found('low', { confirmation: 'transient' }),
        ],
      },
      'ok',
      [],
    ],
    ['requires checks that ran', { requiredChecks: ['health/a', 'health/*'] }, {}, 'ok', []],
    [
      'requires a check that is missing',
      { requiredChecks: ['health/a', 'other/c'] },
      {},
      'inconclusive',
      ['required-checks health/a, other/c unknown: other/c'],
    ],
    [
      'requires a check that was skipped',
      { requiredChecks: ['health/a'] },
      { checks: [check('health/a', skipped), check('health/b')] },
      'inconclusive',
      ['required-checks health/a unknown: health/a'],
    ],
    [
      'requires several checks, one of which was skipped',
      { requiredChecks: ['health/*'] },
      { checks: [check('health/a', skipped), check('health/b')] },
      'ok',
      [],
    ],
    [
      'requires several checks, one of which is partly unknown',
      { requiredChecks: ['health/*'] },
      {
        checks: [
          check('health/a', { targets: { applicable: 3, judged: 2, affected: 0 } }),
          check('health/b'),
        ],
      },
      'inconclusive',
      ['required-checks health/* unknown: health/*'],
    ],
    [
      'requires a check that could not reach all nodes',
      { requiredChecks: ['health/a'] },
      { checks: [check('health/a', { outOfReach: [{ kind: 'node', id: 'N3' }] }), check('health/b')] },
      'inconclusive',
      ['required-checks health/a unknown: health/a'],
    ],
    ['requires a coverage that was reached', { minCoverage: 0.5 }, { coverage: 0.5 }, 'ok', []],
    [
      'requires a coverage that was not reached',
      { minCoverage: 0.5 },
      { coverage: 0.49 },
      'inconclusive',
      ['min-coverage 0.5 0.49'],
    ],
    ['limits the age of a recent report', { maxAgeMs: 60_000 }, { ageMs: 60_000 }, 'ok', []],
    [
      'limits the age of an old report',
      { maxAgeMs: 60_000 },
      { ageMs: 60_001 },
      'inconclusive',
      ['max-age-seconds 60 61'],
    ],
    [
      'accepts a report from a clock that is slightly fast',
      { maxAgeMs: 60_000 },
      { ageMs: -60_000 },
      'ok',
      [],
    ],
    [
      'refuses a report from the future',
      { maxAgeMs: 60_000 },
      { ageMs: -61_000 },
      'inconclusive',
      ['max-age-seconds 60 -61'],
    ],
    [
      'fails if it would also be inconclusive',
      { maxFindings: { low: 0 }, minCoverage: 1 },
      { findings: [found('low')], coverage: 0.5 },
      'failing',
      ['max-findings-low 0 1', 'min-coverage 1 0.5'],
    ],
  ])('%s', (_, rules, details, verdict, rulesBroken) => {
    const own = evidence(details)
    const result = gateOf(own, policy(rules))
    expect(result.verdict).toBe(verdict)
    expect(broken(own, policy(rules))).toEqual(rulesBroken)
    expect(result.gate.passed).toBe(rulesBroken.length === 0)
    expect(result.gate.reasons).toHaveLength(rulesBroken.length)
  })

  it('does not save an aborted run', () => {
    expect(gateOf(evidence({ abortedBy: 'SIGINT' }), policy())).toMatchObject({
      verdict: 'inconclusive',
      gate: { passed: false, exitCode: 130 },
    })
  })

  it('never makes a gate pass that fails without it', async () => {
    const rules = fc.record(
      {
        maxFindings: fc.record({ low: fc.nat(3), high: fc.nat(3) }, { requiredKeys: [] }),
        requiredChecks: fc.array(fc.constantFrom('health/a', 'health/*', 'x/y'), { minLength: 1 }),
        minCoverage: fc.double({ min: 0, max: 1, noNaN: true }),
        maxAgeMs: fc.nat(10_000),
      },
      { requiredKeys: [] },
    )
    const findings = fc.array(
      fc.constantFrom(...severities).map((severity) => found(severity)),
      { maxLength: 4 },
    )
    await fc.assert(
      fc.property(rules, findings, fc.nat(20_000), (own, all, ageMs) => {
        const held = evidence({ findings: all, ageMs, coverage: 0.8 })
        const [plain, ruled] = [gateOf(held, policy({})), gateOf(held, policy(own))]
        expect(ruled.gate.passed && !plain.gate.passed).toBe(false)
        expect(ruled.gate.passed).toBe(ruled.gate.rules.every((rule) => rule.held))
      }),
    )
  })
})

describe('a waiver that has expired since', () => {
  const waived = (expiresAt: string, severity: Severity = 'high') =>
    found(severity, { waiver: { id: `until-${expiresAt}`, expiresAt } as Finding['waiver'] })
  const [now, later] = ['2026-11-24T12:00:00.000Z', '2026-11-24T12:00:00.001Z']
  const acting = policy({}, { waiversInForce: true })

  it('makes the gate inconclusive if waivers must be in force, and is named', () => {
    const { verdict, gate } = gateOf(evidence({ findings: [waived(now), waived(later)] }), acting)
    expect({ verdict, exitCode: gate.exitCode }).toEqual({ verdict: 'inconclusive', exitCode: 3 })
    expect(gate.reasons[0]).toEqual({
      rule: 'waivers-in-force',
      checks: [],
      text: `no longer waived: test/high (until-${now} expired at 2026-11-24 12:00 UTC); check again`,
    })
    expect(gate.reasons.at(-1)?.text).toBe(
      `test/high is high, waived until 2026-11-24 12:00 UTC by until-${later}`,
    )
    expect(gate.rules.at(-1)).toEqual({
      name: 'waivers-in-force',
      limit: 'yes',
      actual: `expired: until-${now}`,
      held: false,
    })
  })

  it('makes the gate inconclusive if it accepted a consequence that is more severe than its cause', () => {
    const cause = { ...waived(later), id: 'f-cause' }
    const verdictWith = (severity: Severity) =>
      gateOf(evidence({ findings: [cause, { ...waived(now, severity), causedBy: cause.id }] }), acting)
        .verdict
    expect([verdictWith('critical'), verdictWith('high')]).toEqual(['inconclusive', 'ok'])
  })

  it('changes nothing if it still holds, hides nothing, or if a snapshot is judged as of its time', () => {
    const verdicts = (findings: readonly Finding[], by: GatePolicy) => gateOf(evidence({ findings }), by)
    const hidesNothing = found('high', { ...waived(now), confirmation: 'transient' })
    expect(verdicts([waived(later), hidesNothing], acting)).toMatchObject({
      verdict: 'ok',
      gate: { passed: true },
    })
    expect(verdicts([waived(later)], acting).gate.rules.at(-1)).toEqual({
      name: 'waivers-in-force',
      limit: 'yes',
      actual: 'yes',
      held: true,
    })
    expect(verdicts([waived(now)], policy())).toMatchObject({ verdict: 'ok', gate: { passed: true } })
  })

  it('does not save a failing gate', () => {
    const { verdict } = gateOf(evidence({ findings: [waived(now), found('critical')] }), acting)
    expect(verdict).toBe('failing')
  })

  it('is one of at most three that are named', () => {
    const findings = ['a', 'b', 'c', 'd', 'e'].map((name) => ({ ...waived(now), check: `test/${name}` }))
    const { gate } = gateOf(evidence({ findings }), acting)
    expect(gate.reasons[0]?.text).toMatch(
      /^no longer waived: (?:test\/\w \([^)]*\)(?:, )?){3} and 2 more; check again/,
    )
  })
})

describe('a report of an earlier run', () => {
  const leftOut = (id: string) => check(id, { ...skipped, required: false })

  it('does not pass if it lacks checks that are required now, and names some', () => {
    const checks = [check('health/a'), leftOut('health/b')]
    const wanted = ['health/a', 'health/b', 'health/c', 'other/d', 'other/e']
    const { verdict, gate } = gateOf(evidence({ checks, wanted }), policy())
    expect({ verdict, exitCode: gate.exitCode }).toEqual({ verdict: 'inconclusive', exitCode: 3 })
    expect(gate.reasons).toEqual([
      {
        rule: 'checks-in-report',
        checks: [],
        text: 'not in the report: health/b, health/c, other/d and 1 more',
      },
    ])
    expect(gate.rules.at(-1)).toEqual({ name: 'checks-in-report', limit: 5, actual: 1, held: false })
  })

  it('may have additional checks, and skipped checks are not missing', () => {
    const checks = [check('health/a', skipped), check('health/b'), leftOut('health/c')]
    const { verdict, gate } = gateOf(evidence({ checks, wanted: ['health/a', 'health/b'] }), policy())
    expect(verdict).toBe('ok')
    expect(gate.rules.at(-1)).toEqual({ name: 'checks-in-report', limit: 2, actual: 2, held: true })
  })
})

describe('the gate', () => {
  it('reports every rule that was applied', () => {
    const { gate } = gateOf(evidence({ findings: [found('high')] }), policy())
    expect(gate.rules).toEqual([
      { name: 'fail-on', limit: 'high', actual: 'high', held: false },
      { name: 'fail-on-unknown', limit: 'never', actual: 0, held: true },
      { name: 'checks-judged', limit: 1, actual: 2, held: true },
      { name: 'run-complete', limit: 'yes', actual: 'yes', held: true },
    ])
  })
})

it.each([
  ['any', true, true],
  ['required', true, false],
  ['never', false, false],
] as const)(
  'with failOnUnknown %s, a report awaits the right checks',
  (failOnUnknown, required, optional) => {
    const unknown = { outcome: 'error' } as const
    const { gate } = gateOf(evidence(), policy({}, { failOnUnknown }))
    const isNeeded = (details: Partial<CheckReport>) =>
      isAwaited(check('health/a', { ...unknown, ...details }), { findings: [], gate })
    expect([isNeeded({}), isNeeded({ required: false })]).toEqual([required, optional])
    expect(isNeeded({ outcome: 'pass', unknown: [] })).toBe(false)
  },
)
