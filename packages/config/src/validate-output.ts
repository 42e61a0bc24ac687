import type { Config } from '@restate-preflight/core'
import type { LoadedConfig } from './load-config.ts'
import { type Mistake, shown, suggestion } from './mistake.ts'
import { combineMistakes } from './validation/refusal.ts'

/** Output formats in a configuration that do not exist. */
export const outputMistakes = ({ output = [] }: Config, formats: readonly string[]): readonly Mistake[] =>
  output.flatMap((value, index) => {
    const name = value.split('=')[0] ?? ''
    if (formats.includes(name)) return []
    const hint = suggestion(name, formats) || `; use one of ${formats.join(', ')}`
    return [{ path: ['output', index], reason: `unknown format ${shown(name)}${hint}` }]
  })

/**
 * Checks that the output formats in a configuration exist.
 * @throws PreflightError RP1004 with all errors.
 */
export const validateOutput = async (
  { config, source }: LoadedConfig,
  formats: readonly string[],
): Promise<void> => {
  const mistakes = outputMistakes(config, formats)
  if (mistakes.length > 0) throw await combineMistakes(mistakes, source)
}
