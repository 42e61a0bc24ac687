import type { Settings } from '@restate-preflight/config'
import type { Check, Plugin } from '@restate-preflight/core'
import { collectorsOf, isBuiltin } from '@restate-preflight/core/host'

export const customChecksIn = (plugins: readonly Plugin[]): readonly Check[] =>
  plugins.filter(({ name }) => !isBuiltin(name)).flatMap(({ checks }) => checks)

/** Whether the profile selects the checks, and extends a gate or lets the fix of a service through as a gate does. */
export const isGateProfile = ({ gate, advisory, listedBy }: Settings): boolean =>
  (gate !== null || advisory.includes('services')) && listedBy.select === 'profile'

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
