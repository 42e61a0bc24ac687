import { firstNames } from './first-names.ts'
import type { PolicyRule } from './policy-rules.ts'
import type { RestartsReport } from './report.ts'
import type { GatePolicy } from './verdict.ts'

/** The rules of `maintenance`. `wanted` are the checks that must have looked for a ban in the run of a saved report. */
export const allowRestarts = (
  { forbiddenBy, withoutResult, searched }: RestartsReport,
  wanted: readonly string[],
  { failOnUnknown }: GatePolicy,
): readonly PolicyRule[] => {
  const missed = wanted.filter((id) => !searched.includes(id))
  const open = [...(failOnUnknown === 'never' ? [] : withoutResult), ...missed]
  return [
    {
      // The severity of a finding says nothing about what a restart would do.
      name: 'restarts-allowed',
      limit: 0,
      actual: forbiddenBy.length,
      held: forbiddenBy.length === 0,
      breaks: 'failing',
      reason: forbiddenBy.map((check) => ({ checks: [check], text: `${check} forbids restarts` })),
    },
    {
      name: 'bans-ruled-out',
      limit: 0,
      actual: open.length,
      held: open.length === 0,
      breaks: 'inconclusive',
      reason: [{ checks: open, text: `no result from ${firstNames(open)}, which could forbid restarts` }],
      isMootIfFailing: true,
    },
  ]
}
