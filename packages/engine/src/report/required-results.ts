import { singleAddressOnly } from '@restate-preflight/core/host'
import { firstNames } from './first-names.ts'
import type { PolicyRule } from './policy-rules.ts'
import type { CheckReport, Report } from './report.ts'
import type { GatePolicy } from './verdict.ts'

/** Whether a check was skipped, completely or for some nodes, because the run does not reach what it reads. */
export const isUnreached = (
  { outcome, reason, outOfReach }: CheckReport,
  scope: Report['scope'],
): boolean => {
  if (outOfReach !== undefined) return true
  if (outcome !== 'skipped') return false
  if (reason === singleAddressOnly) return true
  const parts = [scope?.nodes, scope?.calls, scope?.services]
  return parts.some((part) => part?.status === 'not-examined' && part.reason === reason)
}

/** A check that the configuration requires must not pass by being out of reach. Unknown checks have their own rule. */
export const requireResults = (
  unreached: readonly string[],
  { failOnUnknown }: GatePolicy,
): readonly PolicyRule[] => {
  if (unreached.length === 0 || failOnUnknown === 'never') return []
  return [
    {
      name: 'required-results',
      limit: 0,
      actual: unreached.length,
      held: false,
      breaks: 'inconclusive',
      reason: [{ checks: unreached, text: `${firstNames(unreached)} had no result` }],
    },
  ]
}
