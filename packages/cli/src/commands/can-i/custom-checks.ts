import type { LoadedConfig, Settings } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { isBuiltin } from '@restate-preflight/core/host'
import {
  type PlannedCheck,
  type PlannedCollector,
  selectCluster,
  type Waiver,
} from '@restate-preflight/engine'
import { listCustomChecks, enforcesCustomChecks } from '../../plugins/custom-plugins.ts'
import { prepare, loadRunWaivers } from '../../plugins/prepare.ts'

export interface PreparedCustomChecks {
  readonly checks: readonly PlannedCheck[]
  readonly collectors: readonly PlannedCollector[]
  readonly waivers: readonly Waiver[]
  /** What the answer should mention. */
  readonly notes: readonly string[]
}

/**
 * The enabled checks of the plugins in the configuration, whatever the profile selects. Null if there are only built-in plugins.
 * @throws PreflightError The errors of `prepare` and `loadRunWaivers`.
 */
export const planCustomChecks = async (
  loaded: LoadedConfig,
  settings: Settings,
  isRemoval: boolean,
): Promise<PreparedCustomChecks | null> => {
  if (settings.plugins.every(isBuiltin)) return null
  try {
    return await load(loaded, settings, isRemoval)
  } catch (error) {
    // Jobs that only remove deployments can share a configuration without installing its plugins.
    if (!isRemoval || enforcesCustomChecks(loaded.config) || !PreflightError.is(error)) throw error
    const notes = [`No custom check ran (${error.code}: ${error.message}).`]
    return { checks: [], collectors: [], waivers: [], notes }
  }
}

const load = async (
  loaded: LoadedConfig,
  settings: Settings,
  isRemoval: boolean,
): Promise<PreparedCustomChecks> => {
  const prepared = await prepare(
    loaded,
    { ...settings, select: [], skip: [], advisory: [] },
    { forStep: true },
  )
  const { plugins, collectors, plan } = prepared
  const custom = new Set(listCustomChecks(plugins))
  // A removal only runs checks of the step, which cannot be waived.
  const waivers = isRemoval ? undefined : await loadRunWaivers(loaded, settings, plugins)
  return {
    checks: plan.planned.filter(({ check }) => custom.has(check)),
    notes: [],
    collectors,
    waivers: waivers === undefined ? [] : selectCluster(waivers, settings).waivers,
  }
}
