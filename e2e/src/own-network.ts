import { fileURLToPath } from 'node:url'
import { execa } from 'execa'

/** Prints and returns the reason for which tests are skipped, if there is one. With CI=true, it throws instead. */
export const skippedFor = (reason: string | undefined): string | undefined => {
  if (reason === undefined) return undefined
  if (process.env['CI'] === 'true') throw new Error(`With CI=true, tests are not skipped: ${reason}`)
  console.warn(`SKIPPED tests: ${reason}`)
  return reason
}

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
