import { globSync, rmSync } from 'node:fs'
import type { RowName } from '@restate-preflight/config'
import type { Config } from '@restate-preflight/core'
import { run } from './workspace.ts'

/** A setting with a value at a general level, and one at a more specific level. */
export interface LevelCase {
  readonly config: Config
  /** The specific level: arguments, or a file that imports `config`. */
  readonly specific: string | Config
  /** What `config print` shows without and with the specific level. */
  readonly printed: readonly [unknown, unknown]
  /** Runs a command with these arguments, and returns what the setting changes. */
  readonly observe: (args: string) => Promise<unknown>
  readonly observed: readonly [unknown, unknown]
}

export type Cases = { readonly [Name in RowName]?: () => LevelCase | Promise<LevelCase> }

/** The files with this pattern that a command creates. */
export const listCreated = async (line: string, pattern: string): Promise<readonly string[]> => {
  await run(line)
  const files = globSync(pattern).toSorted()
  for (const file of files) rmSync(file)
  return files
}
