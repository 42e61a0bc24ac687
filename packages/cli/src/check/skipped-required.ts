import { profileOf, type Settings } from '@restate-preflight/config'
import { compareText, type Config } from '@restate-preflight/core'
import type { CheckReport, Report } from '@restate-preflight/engine'
import { requireCustomChecks } from '../plugins/custom-plugins.ts'
import { isLeftOutOnPurpose } from '../plugins/left-out.ts'
import { yamlValue } from '../settings/yaml-value.ts'
import type { Prepared } from '../plugins/prepare.ts'

/** Adds the checks that the configuration requires, but that have no result. This does not change the result of the gate. */
export const withSkippedRequired = (given: Report, prepared: Prepared, settings: Settings): Report => {
  const { plugins, config } = prepared
  const { checks: configured } = requireCustomChecks(settings, plugins, config)
  const unreached: string[] = []
  const others: string[] = []
  for (const check of plugins.flatMap(({ checks }) => checks)) {
    if (configured[check.id]?.required !== true || isLeftOutOnPurpose(check, prepared, settings)) continue
    const result = given.checks.find(({ id }) => id === check.id)
    if (result !== undefined && isUnreached(result, given)) unreached.push(check.id)
    else if (result === undefined || result.targets.judged === 0) others.push(check.id)
  }
  const checks = unreached.toSorted(compareText)
  return {
    // A saved report was made with other settings.
    ...dropSkippedRequired(given),
    ...(checks.length > 0 && {
      skippedRequired: { checks, configuration: policyLines(checks, settings.profile, config) },
    }),
    ...(others.length > 0 && { requiredWithoutResult: others.toSorted(compareText) }),
  }
}

export const dropSkippedRequired = ({
  skippedRequired: _,
  requiredWithoutResult: __,
  ...report
}: Report): Report => report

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
