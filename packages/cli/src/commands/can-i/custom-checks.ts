import type { LoadedConfig, Settings } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { isBuiltin } from '@restate-preflight/core/host'
import { type PlannedCollector, selectCluster, type Waiver } from '@restate-preflight/engine'
import { trackCustomChecks, type TrackedChecks } from '../../plugins/custom-notes.ts'
import { customChecksIn, enforcesCustomChecks } from '../../plugins/custom-plugins.ts'
import { prepare, waiversOf } from '../../plugins/prepare.ts'

export interface PreparedCustomChecks extends TrackedChecks {
  readonly collectors: readonly PlannedCollector[]
  readonly waivers: readonly Waiver[]
}

/**
 * The enabled checks of the plugins in the configuration, whatever the profile selects. Null if there are only built-in plugins.
 * @throws PreflightError The errors of `prepare` and `waiversOf`.
 */
export const customChecksOf = async (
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
    const note = `No custom check ran (${error.code}: ${error.message}). To require them, set \`enforceCustomChecks: all\`.`
    return {
      checks: [],
      collectors: [],
      waivers: [],
      noted: (answer) => ({ ...answer, notes: [note, ...answer.notes] }),
      shorten: (answer) => answer,
    }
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
  const { plugins, collectors } = prepared
  const { checks, noted, shorten } = trackCustomChecks(prepared)
  const custom = new Set(customChecksIn(plugins))
  // A removal only runs checks of the step, which cannot be waived.
  const waivers = isRemoval ? undefined : await waiversOf(loaded, settings, plugins)
  return {
    checks: checks.filter(({ check }) => custom.has(check)),
    noted,
    shorten,
    collectors,
    waivers: waivers === undefined ? [] : selectCluster(waivers, settings).waivers,
  }
}
