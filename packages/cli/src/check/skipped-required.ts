import { profileOf, type Settings } from '@restate-preflight/config'
import type { Config } from '@restate-preflight/core'
import type { CheckReport, Report } from '@restate-preflight/engine'
import { yamlValue } from '../settings/yaml-value.ts'
import type { Prepared } from './prepare.ts'

/** Adds the checks that the configuration requires, but whose part of the cluster was not reached. The gate passes without them. */
export const withSkippedRequired = (given: Report, { config }: Prepared, settings: Settings): Report => {
  // A saved report was made with other settings.
  const { skippedRequired: _, ...report } = given
  const checks = report.checks
    .filter((check) => settings.checks[check.id]?.required === true && isUnreached(check, report))
    .map(({ id }) => id)
  if (checks.length === 0) return report
  return {
    ...report,
    skippedRequired: { checks, configuration: policyLines(checks, settings.profile, config) },
  }
}

const isUnreached = ({ outcome, reason, outOfReach }: CheckReport, { scope }: Report): boolean => {
  if (outcome !== 'skipped') return false
  if (outOfReach !== undefined) return true
  const parts = [scope?.nodes, scope?.calls, scope?.services]
  return parts.some((part) => part?.status === 'not-examined' && part.reason === reason)
}

/** A policy replaces the inherited policy, so its other rules are repeated. */
const policyLines = (ids: readonly string[], profile: string, config: Config): readonly string[] => {
  const { policy = {} } = profileOf(profile, config)
  const { requiredChecks = [] } = policy
  const added = ids.filter((id) => !requiredChecks.includes(id))
  if (added.length === 0) return []
  const name = yamlValue(profile)
  const isConfigured = Object.hasOwn(config.profiles ?? {}, profile)
  return [
    'profiles:',
    ...(isConfigured ? [`  ${name}: # keep its other keys`] : [`  ${name}:`, `    extends: ${name}`]),
    `    policy: ${yamlValue({ ...policy, requiredChecks: [...requiredChecks, ...added] })}`,
  ]
}
