import type { Settings } from '@restate-preflight/config'
import type { Check, Config, Plugin } from '@restate-preflight/core'
import { isBuiltin } from '@restate-preflight/core/host'
import { canForbidRestarts, matchesSelector, type PlannedCheck } from '@restate-preflight/engine'
import { findRuleRow, ruleTable, type RuleTerms } from '@restate-preflight/engine/parts'

export const listCustomChecks = (plugins: readonly Plugin[]): readonly Check[] =>
  plugins.filter(({ name }) => !isBuiltin(name)).flatMap(({ checks }) => checks)

/** Whether the profile has the selector with which the built-in gates let the fix of a service through. */
const hasAdvisoryServices = ({ advisory }: Settings): boolean => advisory.includes('services')

/** Whether the profile selects the checks, and extends a gate or lets the fix of a service through as a gate does. */
const isGateProfile = (settings: Settings): boolean =>
  (settings.gate !== null || hasAdvisoryServices(settings)) && settings.listedBy.select === 'profile'

export const enforcesCustomChecks = ({ enforceCustomChecks }: Config): boolean =>
  enforceCustomChecks !== false

/** The settings of checks in which each custom check is required, unless it or the configuration says otherwise. */
export const requireCustomChecks = (
  settings: Settings,
  plugins: readonly Plugin[],
  config: Config,
): Settings['checks'] => {
  const { enforceCustomChecks = 'all' } = config
  if (enforceCustomChecks !== 'all') return settings.checks
  const checks = { ...settings.checks }
  for (const { id, required = true } of listCustomChecks(plugins)) {
    const setting = checks[id] ?? { enabled: true, options: {} }
    checks[id] = { ...setting, required: setting.required ?? required }
  }
  return checks
}

/** The selection of a gate with the custom checks. */
export const selectCustomChecks = (settings: Settings, plugins: readonly Plugin[]): Settings['select'] => {
  const { select } = settings
  if (!isGateProfile(settings) || select.length === 0) return select
  const custom = plugins.filter(({ name, checks }) => !isBuiltin(name) && checks.length > 0)
  return [...select, ...custom.map(({ namespace }) => namespace)]
}

/** Adds what the configuration says about a custom check. If that makes it only warn, it also needs no result. */
export const applyRuleTable = (planned: PlannedCheck, settings: Settings, config: Config): PlannedCheck => {
  const { check } = planned
  const configured = settings.checks[check.id]?.required
  const excusesServices = isGateProfile(settings) && hasAdvisoryServices(settings)
  const terms: RuleTerms = {
    isAdvisory: planned.advisory === true,
    isRequired: configured === true || settings.counted.some((selector) => matchesSelector(selector, check)),
    isSparedInMaintenance: excusesServices && settings.gate === 'maintenance' && !canForbidRestarts(check),
    isRelaxed:
      excusesServices &&
      enforcesCustomChecks(config) &&
      (configured === false || config.enforceCustomChecks === true),
  }
  const onlyWarns = ruleTable[findRuleRow({ check, terms })] === 'warns'
  return { ...planned, terms, ...(onlyWarns && { required: false, advisory: true }) }
}
