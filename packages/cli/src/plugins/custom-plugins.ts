import type { Settings } from '@restate-preflight/config'
import type { Check, Plugin } from '@restate-preflight/core'
import { collectorsOf } from '@restate-preflight/core/host'
import { builtinPlugins } from './builtin-plugins.ts'

/** Whether an entry of `plugins`, or the name of a loaded plugin, is that of a built-in one. */
export const isBuiltin = (name: unknown): boolean =>
  typeof name === 'string' && Object.hasOwn(builtinPlugins, name)

export const customChecksIn = (plugins: readonly Plugin[]): readonly Check[] =>
  plugins.filter(({ name }) => !isBuiltin(name)).flatMap(({ checks }) => checks)

/** Whether the profile selects the checks, and is one that lets the fix of a service through. */
export const isGateProfile = ({ advisory, origins }: Settings): boolean =>
  advisory.includes('services') && /^(?:profile|default)/.test(origins.select)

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
        .filter(readsServices)
        .map(({ id }) => id),
    ],
  }
}

const readsServices = (check: Check): boolean =>
  [check, ...collectorsOf([check])].some(({ facts }) =>
    Object.values(facts).some(({ scope }) => scope === 'services'),
  )
