import { fileURLToPath } from 'node:url'
import { execa } from 'execa'

/** Runs a script that calls `enterOwnNetwork`. `within` is a command that starts it. */
export const runInOwnNetwork = (script: URL, args: readonly string[], within: readonly string[] = []) =>
  execa(
    'env',
    [...within, process.execPath, '--conditions=@restate-preflight/source', fileURLToPath(script), ...args],
    {
      cwd: import.meta.dirname,
      env: { FORCE_COLOR: undefined, NO_COLOR: '1' },
      timeout: 360_000,
    },
  )
