import type { Settings } from '@restate-preflight/config'
import { type Check, counted, type Plugin } from '@restate-preflight/core'
import { shellWord } from '@restate-preflight/core/host'
import { matchesSelector, type Report } from '@restate-preflight/engine'
import { customChecksIn, readsServices } from './custom-plugins.ts'

/** Adds how many custom checks ran, and the way past those that would stop their own fix. Without custom plugins, the report stays as it is. */
export const describeCustomChecks = (
  report: Report,
  plugins: readonly Plugin[],
  settings: Settings,
  { isSaved = false }: { readonly isSaved?: boolean } = {},
): Report => {
  const all = customChecksIn(plugins)
  if (all.length === 0) return report
  const ran = all.filter(({ id }) =>
    report.checks.some((one) => one.id === id && one.targets.judged > 0),
  ).length
  const notes = [`${ran === all.length ? '' : `${ran} of `}${counted(all.length, 'custom check')} ran.`]
  const blockedFix = findBlockedFix(all, report, settings, isSaved)
  return { ...report, customChecks: { ran, notes, ...(blockedFix && { blockedFix }) } }
}

/** A gate sees the registered services, so a rule about them also stops the release with the fix. Undefined if no such rule does. */
const findBlockedFix = (
  custom: readonly Check[],
  { gate }: Report,
  settings: Settings,
  isSaved: boolean,
): NonNullable<Report['customChecks']>['blockedFix'] => {
  if (settings.gate !== 'pre-deploy') return undefined
  const failed = new Set(gate.reasons.flatMap(({ rule, checks }) => (rule === 'fail-on' ? checks : [])))
  const blocking = custom.filter((check) => failed.has(check.id) && readsServices(check))
  if (blocking.length === 0) return undefined
  const checks = blocking.map(({ id }) => id)
  const { requiredChecks = [] } = settings.policy
  const mustRun = blocking.some((check) => requiredChecks.some((one) => matchesSelector(one, check)))
  if (mustRun || isSaved)
    return {
      checks,
      advice: 'To deploy the fix, accept the findings with `restate-preflight waiver add`, and check again.',
    }
  // The flag replaces the list of the profile.
  const skipped = shellWord([...settings.skip, ...checks].join())
  return { checks, advice: `To deploy the fix, add \`--skip ${skipped}\` for that release.` }
}
