import { type Config, type FactDefinition, type Plugin, PreflightError } from '@restate-preflight/core'
import { collectorsOf, errorCodes, shellWord } from '@restate-preflight/core/host'
import {
  type Plan,
  planChecks,
  planCollectors,
  type PlannedCheck,
  type PlannedCollector,
  type WaiverSet,
} from '@restate-preflight/engine'
import {
  loadWaivers,
  nearestWord,
  profileNames,
  validateChecks,
  type LoadedConfig,
  type Settings,
} from '@restate-preflight/config'
import { checkIds } from '../help/check-page.ts'
import { loadConfiguredPlugins } from './configured-plugins.ts'
import { findDemandedChecks } from './costly-on-demand.ts'
import { refuseIdleServiceFlag } from './released-services.ts'
import { strayErrors } from './stray-errors.ts'
import {
  applyRuleTable,
  listCustomChecks,
  enforcesCustomChecks,
  requireCustomChecks,
  selectCustomChecks,
} from './custom-plugins.ts'

/** The loaded plugins, and the checks to run. */
export interface Prepared {
  readonly plugins: readonly Plugin[]
  readonly plan: Plan
  /** The configuration from which they were selected. */
  readonly config: Config
  /** The collectors of the plugins. */
  readonly collectors: readonly PlannedCollector[]
}

/**
 * Loads the plugins and selects the checks to run. With `all`, this includes checks that run only on request.
 * @throws PreflightError RP1002 to RP1004, RP1101 to RP1108. In this case, the cluster was not read.
 */
export const prepare = async (
  loaded: LoadedConfig,
  settings: Settings,
  {
    all = false,
    forStep = all,
    read = [],
    forServe = false,
  }: {
    readonly all?: boolean
    readonly forStep?: boolean
    readonly read?: readonly FactDefinition<unknown>[]
    readonly forServe?: boolean
  } = {},
): Promise<Prepared> => {
  const { skip, costly, counted, advisory } = settings
  const plugins = await loadConfiguredPlugins(settings)
  await validateChecks(
    loaded,
    plugins.flatMap((plugin) => plugin.checks),
    plugins.flatMap((plugin) => collectorsOf(plugin.checks)),
    settings.cluster,
  )
  const collectors = planCollectors(plugins, settings.collectors)
  const checks = requireCustomChecks(settings, plugins, loaded.config)
  const select =
    enforcesCustomChecks(loaded.config) && !forStep ? selectCustomChecks(settings, plugins) : settings.select
  const enforced = enforcesCustomChecks(loaded.config) ? listCustomChecks(plugins) : []
  const watched = forServe ? plugins.flatMap((plugin) => plugin.checks.filter((one) => one.runsInServe)) : []
  try {
    const plan = planChecks(plugins, {
      select,
      optional: settings.hasBuiltinSelection ? settings.select : [],
      skip,
      advisory,
      counted,
      settings: checks,
      costly: costly || all,
      affordable: [
        ...[...watched, ...enforced].map(({ id }) => id),
        ...findDemandedChecks(settings, plugins),
      ],
      onRequest: all,
      forStep,
      read,
    })
    const custom = new Set(listCustomChecks(plugins))
    const planned = plan.planned.map((one): PlannedCheck => {
      if (!custom.has(one.check)) return one
      return {
        ...(forStep ? one : applyRuleTable(one, settings, loaded.config)),
        findStrayError: strayErrors.findRecent,
      }
    })
    const required = (plan.required ?? []).filter((id) =>
      planned.some((one) => one.check.id === id && one.required),
    )
    return { plugins, collectors, config: loaded.config, plan: { ...plan, planned, required } }
  } catch (error) {
    const unmatched = PreflightError.is(error) && error.code === errorCodes.noSuchCheck ? error.target : null
    throw unmatched === null ? error : unknownSelector(unmatched, plugins, loaded)
  }
}

/**
 * The same for questions about nodes that stop. They depend on no profile. Expensive facts are only read for checks that can forbid stopping
 * nodes.
 * @throws PreflightError RP1002 to RP1004, RP1101 to RP1108.
 */
export const prepareForRestart = (loaded: LoadedConfig, settings: Settings): Promise<Prepared> =>
  prepare(
    loaded,
    { ...settings, select: [], skip: [], advisory: ['services'], counted: [], costly: true },
    { forStep: true },
  )

/**
 * The same for `check`. Its profiles `pre-deploy` and `maintenance` are gates.
 * @throws PreflightError RP1002 to RP1004, RP1101 to RP1108.
 */
export const prepareForCheck = async (loaded: LoadedConfig, settings: Settings): Promise<Prepared> => {
  refuseIdleServiceFlag(settings)
  return settings.gate === null ? prepare(loaded, settings) : prepareForGate(loaded, settings)
}

/**
 * The same for a gate, which also asks the checks with `facts.step`, whatever is selected.
 * @throws PreflightError RP1002 to RP1004, RP1101 to RP1108.
 */
export const prepareForGate = async (loaded: LoadedConfig, settings: Settings): Promise<Prepared> => {
  refuseIdleServiceFlag(settings)
  const prepared = await prepare(loaded, settings)
  if (!enforcesCustomChecks(loaded.config)) return prepared
  const { planned } = planChecks(prepared.plugins, {
    select: [],
    skip: [],
    settings: requireCustomChecks(settings, prepared.plugins, loaded.config),
    forStep: true,
  })
  const ofStep = planned
    .filter(({ check }) =>
      prepared.plan.left.some((one) => one.check === check && one.reason === 'needs-step'),
    )
    .map((one) => applyRuleTable(one, settings, loaded.config))
  return { ...prepared, plan: { ...prepared.plan, ofStep } }
}

/**
 * IDs of the checks that a saved report must include to be used instead of a new run. Checks that depend on the input of a run are
 * excluded.
 */
export const wantedOf = ({ plan }: Prepared): readonly string[] =>
  plan.planned
    .filter(({ required, check: { phase } }) => required && phase !== 'compared')
    .map(({ check }) => check.id)

/** Where to search for the waivers of a run. */
const waiversAt = ({ directory, origin }: LoadedConfig, { waivers }: Settings) => ({
  cwd: process.cwd(),
  directory,
  origin,
  file: waivers,
})

/**
 * The waivers; undefined if there is no waiver file.
 * @throws PreflightError RP1013 or RP1014.
 */
export const loadRunWaivers = async (
  loaded: LoadedConfig,
  settings: Settings,
  plugins: readonly Plugin[],
  nowMs: number = Date.now(),
): Promise<WaiverSet | undefined> => {
  const source = { ...waiversAt(loaded, settings), checkIds: checkIds(plugins), nowMs }
  return loadWaivers(source)
}

/** A plain word could also be the name of a profile or a cluster. */
const unknownSelector = (
  word: string,
  plugins: readonly Plugin[],
  { config }: LoadedConfig,
): PreflightError => {
  if (plugins.some(({ namespace }) => namespace === word))
    return new PreflightError('RP1002', `The plugin "${word}" has no checks.`, { target: word })
  if (Object.hasOwn(config.clusters ?? {}, word))
    return new PreflightError(
      'RP1002',
      `No check matches "${word}". To select this cluster, use --cluster ${shellWord(word)}.`,
      { target: word },
    )
  const checks = plugins.flatMap((plugin) => plugin.checks)
  const profiles = profileNames(config)
  const selectors = [
    ...checks.map(({ id }) => id),
    ...plugins.map(({ namespace }) => namespace),
    ...checks.flatMap(({ tags = [] }) => tags.map((tag) => `tag:${tag}`)),
  ]
  const nearest = nearestWord(word, [...profiles, ...selectors])
  const hint = nearest === null ? '' : ` Did you mean "${nearest}"?`
  return nearest !== null && profiles.includes(nearest)
    ? new PreflightError('RP1003', `There is no profile "${word}".${hint}`, { target: word })
    : new PreflightError('RP1002', `No check matches "${word}".${hint}`, { target: word })
}
