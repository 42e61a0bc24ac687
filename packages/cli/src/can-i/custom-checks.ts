import type { LoadedConfig, Settings } from '@restate-preflight/config'
import type { PlannedCheck, PlannedCollector, Waiver } from '@restate-preflight/engine'
import { builtinPlugins } from '../plugins/builtin-plugins.ts'
import { prepare, waiversOf } from '../check/prepare.ts'

export interface PreparedCustomChecks {
  readonly checks: readonly PlannedCheck[]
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
  const isBuiltin = (name: unknown) => typeof name === 'string' && Object.hasOwn(builtinPlugins, name)
  if (settings.plugins.every(isBuiltin)) return null
  const { plugins, plan, collectors } = await prepare(loaded, {
    ...settings,
    select: [],
    skip: [],
    advisory: [],
  })
  const custom = new Set(plugins.filter(({ name }) => !isBuiltin(name)).flatMap(({ checks }) => checks))
  return {
    checks: plan.planned.filter(({ check }) => custom.has(check)),
    collectors,
    waivers: (await waiversOf(loaded, settings, plugins))?.waivers ?? [],
  }
}
