import { expect, it } from 'vitest'
import { evidence, found, policy } from '../../test/gates.ts'
import { gateOf, withRule } from './gate.ts'
import type { Report } from './report.ts'

const runs = {
  passed: {},
  failed: { findings: [found('high')] },
  'timed out': { abortedBy: 'deadline' },
  'was interrupted': { abortedBy: 'SIGINT' },
} as const

it.for([
  ['passed', 'inconclusive', 3, 'later'],
  ['passed', 'failing', 1, 'later'],
  ['failed', 'inconclusive', 1, 'fail-on'],
  ['timed out', 'failing', 1, 'later'],
  ['was interrupted', 'failing', 130, 'later'],
] as const)(
  'a run that %s and then breaks a rule as %s exits with %i, and names %s first',
  ([name, breaks, ...expected]) => {
    const seen = evidence(runs[name])
    const report = { ...gateOf(seen, policy()), run: { aborted: seen.abortedBy !== null } } as Report
    const { gate } = withRule(report, {
      name: 'later',
      limit: 0,
      actual: 1,
      held: false,
      breaks,
      reason: 'a reason',
    })
    expect([gate.passed, gate.exitCode, gate.reasons[0]?.rule]).toEqual([false, ...expected])
  },
)
