import { isCounted } from '@restate-preflight/core/host'
import type { PolicyRule } from './policy-rules.ts'
import type { Report } from './report.ts'
import { refusesFrom } from './steps/step-checks.ts'
import { fails, type GatePolicy } from './verdict.ts'

/** The rule for the checks with `facts.step`. As in `can-i`, neither the profile nor a waiver changes what counts. */
export const allowStep = (
  { checks, findings }: Pick<Report, 'checks' | 'findings'>,
  { gate }: GatePolicy,
): PolicyRule => {
  const severe = findings.filter((finding) => isCounted(finding) && fails(finding.severity, refusesFrom))
  const unknown = checks.filter((check) => check.required && check.unknown.length > 0)
  const isRefused = severe.length > 0
  const ids = isRefused ? [...new Set(severe.map(({ check }) => check))] : unknown.map(({ id }) => id)
  return {
    name: gate === 'maintenance' ? 'maintenance-allowed' : 'deployment-allowed',
    limit: 0,
    actual: ids.length,
    held: ids.length === 0,
    breaks: isRefused ? 'failing' : 'inconclusive',
    reason: [{ checks: ids, text: `${isRefused ? 'refused by' : 'no result from'} ${ids.join(', ')}` }],
  }
}
