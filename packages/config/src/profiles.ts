import { type Config, PreflightError } from '@restate-preflight/core'
import type { ProfileConfig } from '@restate-preflight/core/host'
import { mergeLevels } from './merge.ts'
import { suggestion } from './mistake.ts'

/** The built-in profiles. */
export const builtinProfiles = {
  /** All checks except the expensive ones. */
  default: {},
  /** The checks to pass before a deployment. Findings about services do not count, because the deployment may fix them. */
  'pre-deploy': {
    select: ['provisioning', 'health', 'consistency', 'services'],
    advisory: ['services'],
  },
  /** The checks to pass before a node is stopped, for example for an upgrade. */
  maintenance: {
    select: ['provisioning', 'health', 'consistency', 'services', 'tag:maintenance'],
    advisory: ['services'],
  },
  /** All checks, including the expensive ones. Run it on a schedule to find problems early. */
  audit: { costly: true, failOn: 'medium', failOnUnknown: 'any' },
} as const satisfies Readonly<Record<string, ProfileConfig>>

/** The names of all profiles, sorted. */
export const profileNames = ({ profiles = {} }: Config): readonly string[] =>
  [...new Set([...Object.keys(builtinProfiles), ...Object.keys(profiles)])].sort()

/**
 * A profile with its inherited settings. Its own settings override them by key, also within `policy`.
 * @throws PreflightError RP1003 if the profile does not exist.
 */
export const profileOf = (name: string, config: Config): Omit<ProfileConfig, 'extends'> => {
  const { extends: _base, ...settings } = mergeLevels(['profiles', name], layersOf(name, config).toReversed())
  return settings
}

/** Whether a level of a profile is built in, and not written by the user. */
export const isBuiltinLayer = (layer: ProfileConfig | undefined): boolean =>
  Object.values(builtinProfiles).some((builtin) => builtin === layer)

/**
 * A profile, followed by those that it inherits from. By default, it extends the built-in profile with its name.
 * @throws PreflightError RP1003 if the profile does not exist.
 */
export const layersOf = (name: string, config: Config): readonly ProfileConfig[] => {
  const configured = ownEntry(config.profiles ?? {}, name)
  if (configured === undefined) return [builtinProfile(name, config)]
  const base = configured.extends ?? (Object.hasOwn(builtinProfiles, name) ? name : undefined)
  if (base === undefined) return [configured]
  return [configured, ...(base === name ? [builtinProfile(base, config)] : layersOf(base, config))]
}

/** The built-in gate that a profile is or extends. */
export const gateOfProfile = (name: string, config: Config): 'pre-deploy' | 'maintenance' | null =>
  [name, ...layersOf(name, config).map((layer) => layer.extends)].find(
    (one) => one === 'pre-deploy' || one === 'maintenance',
  ) ?? null

/** Whether a profile is or extends `audit`. */
export const isAuditProfile = (name: string, config: Config): boolean =>
  name === 'audit' || layersOf(name, config).some((layer) => layer.extends === 'audit')

const builtinProfile = (name: string, config: Config): ProfileConfig => {
  const profile = ownEntry<ProfileConfig>(builtinProfiles, name)
  if (profile !== undefined) return profile
  const names = profileNames(config)
  throw new PreflightError('RP1003', `unknown profile "${name}"${suggestion(name, names)}`, {
    target: name,
    fix: `Use one of ${names.join(', ')}, or define the profile under \`profiles\` in the configuration.`,
  })
}

const ownEntry = <T>(table: { readonly [name: string]: T }, name: string): T | undefined =>
  Object.hasOwn(table, name) ? table[name] : undefined
