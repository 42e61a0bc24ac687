import { countedChecks, type Settings } from '@restate-preflight/config'
import type { Check, Config, Plugin } from '@restate-preflight/core'
import { collectorsOf, isBuiltin } from '@restate-preflight/core/host'

export const customChecksIn = (plugins: readonly Plugin[]): readonly Check[] =>
  plugins.filter(({ name }) => !isBuiltin(name)).flatMap(({ checks }) => checks)

/** Whether the profile selects the checks, and extends a gate or lets the fix of a service through as a gate does. */
export const isGateProfile = ({ gate, advisory, listedBy }: Settings): boolean =>
  (gate !== null || advisory.includes('services')) && listedBy.select === 'profile'

export const enforcesCustomChecks = ({ enforceCustomChecks = false }: Config): boolean =>
  enforceCustomChecks !== false

/** The settings of checks after `enforceCustomChecks: all`, which only applies once the plugins are loaded. */
export const requireCustomChecks = (
  settings: Settings,
  plugins: readonly Plugin[],
  config: Config,
): Pick<Settings, 'checks' | 'counted'> => {
  if (config.enforceCustomChecks !== 'all') return settings
  const checks = { ...settings.checks }
  const counted = [...settings.counted]
  for (const check of customChecksIn(plugins)) {
    const setting = checks[check.id] ?? { enabled: true, options: {} }
    if (setting.required !== undefined) continue
    checks[check.id] = { ...setting, required: true }
    if (countsIfRequired(check, settings, config)) counted.push(check.id)
  }
  return { checks, counted }
}

/** Whether `required: true` has priority over the `advisory` of the profile. */
export const countsIfRequired = ({ id }: Check, { profile }: Settings, config: Config): boolean =>
  countedChecks(profile, { ...config, checks: { [id]: { required: true } } }, []).includes(id)

/** The selection with `enforceCustomChecks`. */
export const enforcing = (
  settings: Settings,
  plugins: readonly Plugin[],
): Pick<Settings, 'select' | 'advisory'> => {
  const { select, advisory } = settings
  if (!isGateProfile(settings)) return { select, advisory }
  const custom = plugins.filter(({ name, checks }) => !isBuiltin(name) && checks.length > 0)
  return {
    select: select.length === 0 ? [] : [...select, ...custom.map(({ namespace }) => namespace)],
    advisory: [
      ...advisory,
      ...customChecksIn(custom)
        .filter((check) => advisory.includes('services') && readsServices(check))
        .map(({ id }) => id),
    ],
  }
}

/** Whether a check or its collector reads the Admin API. */
export const readsServices = (check: Check): boolean =>
  [check, ...collectorsOf([check])].some(({ facts }) =>
    Object.values(facts).some(({ scope }) => scope === 'services'),
  )
