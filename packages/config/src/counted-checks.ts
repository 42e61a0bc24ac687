import type { Config } from '@restate-preflight/core'
import { isBuiltinLayer, layersOf } from './profiles.ts'

/**
 * The checks that the user has selected or required by name, in a place that has priority over `advisory`: on the command line, in a profile
 * that inherits `advisory`, or under `checks` if a built-in profile has set it. `selected` is null unless a flag or a variable sets it.
 */
export const countedChecks = (
  profile: string,
  config: Config,
  selected: readonly string[] | null,
): readonly string[] => {
  const layers = layersOf(profile, config)
  const at = layers.findIndex(({ advisory }) => advisory !== undefined)
  if (at < 0) return []
  const heirs = layers.slice(0, at)
  return [
    ...(selected ?? heirs.find(({ select }) => select !== undefined)?.select ?? []),
    ...(heirs.find(({ policy }) => policy?.requiredChecks !== undefined)?.policy?.requiredChecks ?? []),
    ...(isBuiltinLayer(layers[at]) ? requiredUnderChecks(config) : []),
  ].filter(isName)
}

const requiredUnderChecks = ({ checks = {} }: Config): readonly string[] =>
  Object.entries(checks).flatMap(([id, setting]) =>
    typeof setting === 'object' && setting.required === true ? id : [],
  )

/** A glob for all checks names none of them. */
const isName = (selector: string): boolean => /[^*/]/.test(selector)
