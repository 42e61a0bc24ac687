import type { LoadedConfig, Settings } from '@restate-preflight/config'
import type { PlannedCollector, Waiver } from '@restate-preflight/engine'
import { trackCustomChecks, type TrackedChecks } from '../plugins/custom-notes.ts'
import { customChecksIn, isBuiltin } from '../plugins/custom-plugins.ts'
import { prepare, waiversOf } from '../check/prepare.ts'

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
): Promise<PreparedCustomChecks | null> => {
  if (settings.plugins.every(isBuiltin)) return null
  const prepared = await prepare(
    loaded,
    { ...settings, select: [], skip: [], advisory: [] },
    { forStep: true },
  )
  const { plugins, collectors } = prepared
  const { checks, noted } = trackCustomChecks(prepared)
  const custom = new Set(customChecksIn(plugins))
  return {
    checks: checks.filter(({ check }) => custom.has(check)),
    noted,
    collectors,
    waivers: (await waiversOf(loaded, settings, plugins))?.waivers ?? [],
  }
}
