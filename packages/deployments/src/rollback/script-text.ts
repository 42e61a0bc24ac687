/** What the parts of the rollback script share. */
import type { Command } from '@restate-preflight/core'
import { shellWord } from '@restate-preflight/core/host'
import { printable } from '@restate-preflight/reporters/formats'

/** Where the script runs. */
export interface ScriptSetting {
  /** A command with what it needs to reach the cluster. */
  readonly print: (command: Command) => string
  readonly version: string | undefined
  /** The folder of this command, which is not on the path after a package manager or the GitHub action has ended. */
  readonly binFolder?: string | undefined
  /** Whether the release was not judged, because its calls could not be read. The script then only acts if it is given an address. */
  readonly isUnread?: boolean
}

/** Texts as the arguments of `say` or `refuse`. */
export const lines = (...texts: readonly string[]): string =>
  printable(texts).map(shellWord).join(' \\\n    ')
