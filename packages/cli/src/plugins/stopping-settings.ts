import type { Settings } from '@restate-preflight/config'
import type { Check, Config, Finding, Severity } from '@restate-preflight/core'
import { compareSeverity, isAboutStep, pluginOf } from '@restate-preflight/core/host'
import { matchesSelector, refusesFrom } from '@restate-preflight/engine'
import { yamlValue } from '../settings/yaml-value.ts'
import { countsIfRequired, enforcesCustomChecks, isGateProfile, readsServices } from './custom-plugins.ts'

/** A custom check that has no say in the gate, with its findings of this run. */
export interface PowerlessCheck {
  readonly check: Check
  readonly isSelected: boolean
  readonly findings: readonly Finding[]
}

type Entry = Record<string, string | boolean | readonly string[]>

/**
 * Lines of YAML with everything that these checks need to stop the gate: to run, to count, and to be severe enough. Empty if the
 * configuration cannot achieve it.
 */
export const stoppingSettings = (
  powerless: readonly PowerlessCheck[],
  settings: Settings,
  config: Config,
): readonly string[] => {
  const ofProfile = powerless.filter(({ check }) => !isAboutStep(check))
  if (ofProfile.length > 0 && settings.failOn === 'never') return []
  const lines: string[] = []
  if (powerless.some((one) => needsEnforcing(one, settings, config))) lines.push('enforceCustomChecks: all')

  const entries = powerless.flatMap((one) => {
    const { id } = one.check
    const { options, messages } = settings.checks[id] ?? {}
    return entryLine(
      id,
      checkEntry(one, settings, config),
      Object.keys({ ...options, ...messages }).length > 0,
    )
  })
  if (entries.length > 0) lines.push('checks:', ...entries)

  const isConfigured = Object.hasOwn(config.profiles ?? {}, settings.profile)
  const profile = profileEntry(ofProfile, settings, config)
  if (Object.keys(profile).length > 0) {
    const entry = isConfigured ? profile : { extends: settings.profile, ...profile }
    lines.push('profiles:', ...entryLine(settings.profile, entry, isConfigured))
  }
  return lines
}

const needsEnforcing = (one: PowerlessCheck, settings: Settings, config: Config): boolean => {
  if (config.enforceCustomChecks === 'all') return false
  if (!one.isSelected) return isAboutStep(one.check) || isGateProfile(settings)
  return needsRequiring(one, settings, config) && settings.checks[one.check.id]?.required === undefined
}

const needsRequiring = (one: PowerlessCheck, settings: Settings, config: Config): boolean =>
  isAdvisory(one, settings, config) && countsIfRequired(one.check, settings, config)

/** Repeats what is already set, so that the entry can replace the existing one. Empty if nothing changes. */
const checkEntry = (one: PowerlessCheck, settings: Settings, config: Config): Entry => {
  const { check } = one
  const { severity, required } = settings.checks[check.id] ?? {}
  const limit = isAboutStep(check) ? refusesFrom : (settings.failOn as Severity)
  const changes: Entry = {}
  if (compareSeverity(severity ?? check.severity, limit) < 0) changes['severity'] = limit
  if (required === false && needsRequiring(one, settings, config)) changes['required'] = true
  if (Object.keys(changes).length === 0) return {}
  return {
    ...(severity !== undefined && { severity }),
    ...(required !== undefined && { required }),
    ...changes,
  }
}

const profileEntry = (powerless: readonly PowerlessCheck[], settings: Settings, config: Config): Entry => {
  const entry: Entry = {}
  const advisory = powerless.filter(
    (one) => isAdvisory(one, settings, config) && !countsIfRequired(one.check, settings, config),
  )
  if (advisory.length > 0) {
    // Unlike `services`, the glob only matches the built-in checks.
    entry['advisory'] = settings.advisory
      .filter((selector) => !advisory.some(({ check }) => matchesSelector(selector, check)))
      .map((selector) => (selector === 'services' ? 'services/*' : selector))
  }
  const isEnforced = isGateProfile(settings) && (settings.gate !== null || advisory.length === 0)
  const unselected = powerless.filter(
    ({ check }) => !settings.select.some((one) => matchesSelector(one, check)),
  )
  if (!isEnforced && settings.select.length > 0 && unselected.length > 0)
    entry['select'] = [...new Set([...settings.select, ...unselected.map(({ check }) => pluginOf(check.id))])]

  // The configuration does not replace a severity that a check has given to a single finding.
  const [lowest] = powerless
    .flatMap(({ check, findings: [worst] }) =>
      worst === undefined || worst.severity === (settings.checks[check.id]?.severity ?? check.severity)
        ? []
        : worst.severity,
    )
    .filter((severity) => severity !== 'info' && compareSeverity(severity, settings.failOn as Severity) < 0)
    .sort(compareSeverity)
  if (lowest !== undefined) entry['failOn'] = lowest
  return entry
}

/** Whether the profile would show the findings of a check without counting them, once it runs. */
const isAdvisory = ({ check, isSelected }: PowerlessCheck, settings: Settings, config: Config): boolean => {
  const { advisory, counted } = settings
  const matches = (selector: string): boolean => matchesSelector(selector, check)
  if (isAboutStep(check) || counted.some(matches)) return false
  const isEnforced = isGateProfile(settings) && (enforcesCustomChecks(config) || !isSelected)
  return advisory.some(matches) || (isEnforced && advisory.includes('services') && readsServices(check))
}

/** Other keys of an entry are not printed, because their values may be secrets. */
const entryLine = (name: string, entry: Entry, hasOtherKeys: boolean): readonly string[] => {
  if (Object.keys(entry).length === 0) return []
  return [`  ${yamlValue(name)}: ${yamlValue(entry)}${hasOtherKeys ? ' # keep its other keys' : ''}`]
}
