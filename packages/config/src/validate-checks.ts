import { type Check, type Config, type Options, PreflightError } from '@restate-preflight/core'
import { type Collector, isRecord, isStandardSchema, resolveOptions } from '@restate-preflight/core/host'
import { matchesPattern } from '@restate-preflight/engine'
import { servicesCollector } from './admin-settings.ts'
import { applyClusterChecks } from './cluster-checks.ts'
import type { LoadedConfig } from './load-config.ts'
import { shown, suggestion, type Mistake, type ConfigPath } from './mistake.ts'
import { formatPath, maxListed, combineMistakes } from './validation/refusal.ts'

/** An object with options: a check or a collector. */
interface Configurable {
  readonly key: 'checks' | 'collectors'
  readonly id: string
  readonly options: Options | undefined
}

/**
 * Validates the settings of checks and collectors, with the options that apply to a cluster.
 * @throws PreflightError RP1004 with all errors, RP1107 for an invalid schema.
 */
export const validateChecks = async (
  { config, source }: LoadedConfig,
  checks: readonly Check[],
  collectors: readonly Collector[],
  cluster: string | null = null,
): Promise<void> => {
  const mistakes = checkMistakes(config, checks, collectors, [cluster])
  if (mistakes.length > 0) throw await combineMistakes(mistakes, source)
}

/**
 * Errors in the settings of checks and collectors: their IDs, and the options that apply to each of `clusters`.
 * @throws PreflightError RP1107 for an invalid schema.
 */
export const checkMistakes = (
  config: Config,
  checks: readonly Check[],
  collectors: readonly Collector[],
  clusters: readonly (string | null)[],
): readonly Mistake[] => {
  const ids = checks.map(({ id }) => id)
  const findNameMistakes = (section: Pick<Config, 'checks'>, parent: ConfigPath): readonly Mistake[] =>
    [
      ...strangers('checks', section.checks ?? {}, ids),
      ...checks.flatMap((check) => messageMistakes(check, section)),
    ].map(({ path, reason }) => ({ path: [...parent, ...path], reason }))
  // Clusters share the mistakes in the options that they do not override.
  const ofOptions = new Map(
    clusters
      .flatMap((cluster) => findOptionMistakes(config, checks, collectors, cluster))
      .map((mistake) => [`${formatPath(mistake.path)} ${mistake.reason}`, mistake]),
  )
  return [
    ...findNameMistakes(config, []),
    ...Object.entries(config.clusters ?? {}).flatMap(([name, own]) =>
      findNameMistakes(own, ['clusters', name]),
    ),
    ...strangers('collectors', config.collectors ?? {}, [
      ...collectors.map(({ fact }) => fact.id),
      servicesCollector,
    ]),
    ...ofOptions.values(),
    ...policyMistakes(config.profiles, ids),
  ]
}

/** The schema of a check is applied even without settings, unless the check is off, because it may require an option. */
const findOptionMistakes = (
  written: Config,
  checks: readonly Check[],
  collectors: readonly Collector[],
  cluster: string | null,
): readonly Mistake[] => {
  const config = applyClusterChecks(written, cluster)
  const on = checks.filter(({ id }) => config.checks?.[id] !== 'off')
  const needed = new Set(on.flatMap(({ facts }) => Object.values(facts).map(({ id }) => id)))
  const known: readonly Configurable[] = [
    ...on.map(({ id, options }) => ({ key: 'checks' as const, id, options })),
    ...collectors
      .filter(({ fact }) => needed.has(fact.id))
      .map(({ fact, options }) => ({ key: 'collectors' as const, id: fact.id, options })),
  ]
  const mistakes = known.flatMap((one) => optionMistakes(one, configured(config[one.key]?.[one.id])))
  if (cluster === null) return mistakes
  return mistakes.map(({ path, reason }) => {
    const [, id = '', , option = ''] = path
    const own = written.clusters?.[cluster]?.checks?.[id]
    const isInherited = option in configured(written.checks?.[id]) && !(option in configured(own))
    return { path: own === undefined || isInherited ? path : ['clusters', cluster, ...path], reason }
  })
}

const messageMistakes = ({ id, messages }: Check, { checks }: Pick<Config, 'checks'>): readonly Mistake[] => {
  const setting = checks?.[id]
  if (typeof setting !== 'object') return []
  const declared = Object.keys(messages)
  const known = declared.length === 0 ? ['reported'] : declared
  return Object.keys(setting.messages ?? {})
    .filter((message) => !known.includes(message))
    .map((message) => ({
      path: ['checks', id, 'messages', message],
      reason: `unknown message${suggestion(message, known) || `; use one of ${known.join(', ')}`}`,
    }))
}

/** If a policy required a check that does not exist, the gate would never pass. */
const policyMistakes = (profiles: Config['profiles'], ids: readonly string[]): readonly Mistake[] =>
  Object.entries(profiles ?? {}).flatMap(([name, { policy }]) =>
    (policy?.requiredChecks ?? []).flatMap((pattern, index) =>
      ids.some((id) => matchesPattern(pattern, id))
        ? []
        : [
            {
              path: ['profiles', name, 'policy', 'requiredChecks', index],
              reason: `unknown check ${shown(pattern)}${suggestion(pattern, ids)}`,
            },
          ],
    ),
  )

/** Settings for IDs that no plugin defines. */
const strangers = (
  key: Configurable['key'],
  settings: { readonly [id: string]: unknown },
  known: readonly string[],
): readonly Mistake[] =>
  Object.keys(settings)
    .filter((id) => !known.includes(id))
    .map((id, index) => {
      // A suggestion takes a millisecond, and further errors are only counted.
      const hint = index < maxListed ? suggestion(id, known) : ''
      return {
        path: [key, id],
        reason:
          key === 'checks'
            ? `unknown check${hint || '; to list all checks, run `restate-preflight checks list`'}`
            : `no loaded plugin collects this fact${hint}`,
      }
    })

type Given = { readonly [name: string]: unknown }

const configured = (setting: unknown): Given =>
  isRecord(setting) && isRecord(setting['options']) ? setting['options'] : {}

const optionMistakes = ({ key, id, options: schema }: Configurable, options: Given): readonly Mistake[] => {
  const problems = problemsOf(schema, options, id)
  if (isStandardSchema(schema)) {
    return problems.map(({ path, reason }) => ({ path: [key, id, 'options', ...path], reason }))
  }
  const names = Object.keys(schema ?? {})
  return problems.map(({ path: [option = ''], reason }) => ({
    path: [key, id, 'options', option],
    reason: names.includes(String(option))
      ? `${shown(options[option])} is not accepted: ${reason}`
      : `${reason}${suggestion(option, names) || (names.length === 0 ? '; no options are supported' : `; use one of ${names.join(', ')}`)}`,
  }))
}

const problemsOf = (schema: Options | undefined, options: Given, id: string) => {
  try {
    return resolveOptions(schema, options).problems
  } catch (error) {
    if (!PreflightError.is(error)) throw error
    throw new PreflightError(error.code, `${id}: ${error.message}`, { target: id, cause: error })
  }
}
