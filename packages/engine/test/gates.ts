import type { Finding, Severity } from '@restate-preflight/core'
import { type GateEvidence, gateOf } from '../src/report/gate.ts'
import type { CheckReport } from '../src/report/report.ts'
import type { GatePolicy, PolicyRules } from '../src/report/verdict.ts'

export const found = (severity: Severity, details: Partial<Finding> = {}) =>
  ({
    check: `test/${severity}`,
    severity,
    confirmation: 'confirmed',
    waiver: null,
    causedBy: null,
    ...details,
  }) as Finding

export const check = (id: string, details: Partial<CheckReport> = {}) =>
  ({
    id,
    plugin: id.split('/')[0],
    outcome: 'pass',
    required: true,
    unknown: [],
    targets: { applicable: 1, judged: 1, affected: 0 },
    ...details,
  }) as CheckReport

export const skipped = { outcome: 'skipped', targets: { applicable: 0, judged: 0, affected: 0 } } as const

const nowMs = Date.parse('2026-11-24T12:00:00.000Z')

export const evidence = (details: Partial<GateEvidence> = {}): GateEvidence => ({
  findings: [],
  checks: [check('health/a'), check('health/b')],
  coverage: 1,
  partitions: { source: null, isNeeded: false },
  state: 'serving',
  abortedBy: null,
  nowMs,
  ageMs: 0,
  ...details,
})

export const policy = (rules: PolicyRules = {}, more: Partial<GatePolicy> = {}): GatePolicy => ({
  failOn: 'high',
  failOnUnknown: 'never',
  policy: rules,
  ...more,
})

export const broken = (own: GateEvidence, by: GatePolicy): readonly string[] =>
  gateOf(own, by)
    .gate.rules.filter(({ held }) => !held)
    .map(({ name, limit, actual }) => `${name} ${limit} ${actual}`)
