import { PreflightError } from '@restate-preflight/core'
import { deprecated } from './notice.ts'

/** The settings of baselines in one place: flags, variables, a profile or the configuration. */
export interface BaselineSettings {
  baseline?: string
  gateOn?: string
}

/** The settings that the translation took out of the command line, the environment and the configuration of this process. */
export const taken = {
  flags: {} as BaselineSettings,
  env: {} as BaselineSettings,
  file: {} as BaselineSettings,
  profiles: new Map<string, { readonly gateOn: string | undefined; readonly extends: unknown }>(),
}

export const useWaivers = 'Use waivers: waiver add --all --from report.json --for 30d --reason TEXT'

/** The baseline file; undefined if there is none. */
export const baselineFile = (): string | undefined =>
  taken.flags.baseline ?? taken.env.baseline ?? taken.file.baseline

/** Whether only findings that are not in the baseline can fail the gate. */
export const gatesOnNew = (profile: string): boolean =>
  (taken.flags.gateOn ?? taken.env.gateOn ?? ofProfile(profile) ?? taken.file.gateOn) === 'new'

const ofProfile = (name: unknown, seen: readonly unknown[] = []): string | undefined => {
  const profile = seen.includes(name) ? undefined : taken.profiles.get(String(name))
  return profile && (profile.gateOn ?? ofProfile(profile.extends, [...seen, name]))
}

/**
 * Validates a value of `gateOn`.
 * @throws PreflightError RP1007
 */
export const gateOnOf = (where: string, value: unknown): string => {
  if (value === 'new' || value === 'all') return value
  throw new PreflightError('RP1007', `Invalid value for ${where}: ${JSON.stringify(value)}. Use new or all.`)
}

/** Adds the unit to a number of milliseconds. Other values, and 0, stay as they are. */
export const withUnit = <T>(where: string, value: T): T | string => {
  const text = typeof value === 'number' || typeof value === 'string' ? String(value) : ''
  if (!/^0*[1-9]\d*$/u.test(text)) return value
  deprecated(
    `${where} without a unit`,
    `It is read as milliseconds. Write ${text}ms, or ${text}s for seconds.`,
  )
  return `${text}ms`
}

/** Removes the selectors of the checks `waivers/*`, which no longer exist. */
export const withoutWaiverChecks = <T>(selectors: readonly T[]): readonly T[] => {
  const kept = selectors.filter(
    (selector) => typeof selector !== 'string' || !/^waivers(?:\/|$)/u.test(selector),
  )
  if (kept.length < selectors.length)
    deprecated('the checks waivers/*', 'Remove them: the end of the report shows the state of waivers.')
  return kept
}
