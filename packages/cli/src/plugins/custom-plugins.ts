import type { Settings } from '@restate-preflight/config'
import type { Check, Config, Plugin } from '@restate-preflight/core'
import { collectorsOf, isBuiltin } from '@restate-preflight/core/host'

export const customChecksIn = (plugins: readonly Plugin[]): readonly Check[] =>
  plugins.filter(({ name }) => !isBuiltin(name)).flatMap(({ checks }) => checks)

/** Whether the profile selects the checks, and extends a gate or lets the fix of a service through as a gate does. */
const isGateProfile = ({ gate, advisory, listedBy }: Settings): boolean =>
  (gate !== null || advisory.includes('services')) && listedBy.select === 'profile'

export const enforcesCustomChecks = ({ enforceCustomChecks }: Config): boolean =>
  enforceCustomChecks !== false

/** The settings of checks in which each custom check is required, unless the configuration says otherwise. */
export const requireCustomChecks = (
  settings: Settings,
  plugins: readonly Plugin[],
  config: Config,
): Settings['checks'] => {
  const { enforceCustomChecks = 'all' } = config
  if (enforceCustomChecks !== 'all') return settings.checks
  const checks = { ...settings.checks }
  for (const { id } of customChecksIn(plugins)) {
    const setting = checks[id] ?? { enabled: true, options: {} }
    checks[id] = { ...setting, required: setting.required ?? true }
  }
  return checks
}

/** The selection of a gate with the custom checks. Those about services only warn, like the built-in ones, unless they are required. */
export const enforcing = (
  settings: Settings,
  plugins: readonly Plugin[],
): Pick<Settings, 'select' | 'advisory'> => {
  const { select, advisory, checks: configured } = settings
  if (!isGateProfile(settings)) return { select, advisory }
  const custom = plugins.filter(({ name, checks }) => !isBuiltin(name) && checks.length > 0)
  return {
    select: select.length === 0 ? [] : [...select, ...custom.map(({ namespace }) => namespace)],
    advisory: [
      ...advisory,
      ...customChecksIn(custom)
        .filter(
          (check) =>
            advisory.includes('services') && readsServices(check) && configured[check.id]?.required !== true,
        )
        .map(({ id }) => id),
    ],
  }
}

/** Whether a check or its collector reads the Admin API. */
export const readsServices = (check: Check): boolean =>
  [check, ...collectorsOf([check])].some(({ facts }) =>
    Object.values(facts).some(({ scope }) => scope === 'services'),
  )
