import { writeSync } from 'node:fs'
import { inspect } from 'node:util'
import { PreflightError } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import { exitCodes } from '@restate-preflight/engine'
import { formatCommandError } from './errors.ts'
import { isCommandRunning } from '../processes/run-command.ts'
import { strayErrors } from '../plugins/stray-errors.ts'
import { standardStreams } from '../output/streams.ts'

/**
 * Ends the process with the exit code for internal errors after an uncaught exception. The default of Node.js, 1, would mean that the
 * checks failed. If the verdict is already known, its exit code is kept. If the gate has started a command, the process waits for it.
 * With custom plugins, `guard` and `serve` keep running. The returned function is called once the result is written: later errors are ignored.
 */
export const exitOnUncaughtErrors = (argv: readonly string[]): (() => void) => {
  let hasResult = false
  const end = (error: unknown): void => {
    if (hasResult) return
    const kind = strayErrors.add()
    if (kind !== 'repeated')
      process.stderr.write(formatCommandError(explained(error), argv, standardStreams().stderr))
    if (kind === 'fatal' && !isCommandRunning()) process.exit(process.exitCode || exitCodes.internal)
  }
  process.on('uncaughtException', end)
  process.on('unhandledRejection', end)
  return () => {
    hasResult = true
  }
}

/** The errors of checks already name the check. */
const explained = (thrown: unknown): Error => {
  const cause = thrown instanceof Error ? thrown : new Error(inspect(thrown))
  if (
    !strayErrors.arePluginsSuspected() ||
    (PreflightError.is(cause) && cause.code === errorCodes.invalidCheckResult)
  )
    return cause
  return Object.assign(new PreflightError('RP7010', cause.message, { cause }), { stack: cause.stack ?? '' })
}

/**
 * Reports a process that ends before its command, for example because a plugin calls `process.exit()`. The exit code would be 0, which
 * means that the checks passed. The returned function is called when the command has ended.
 */
export const reportEarlyExit = (argv: readonly string[]): (() => void) => {
  const onExit = (exitCode: number): void => {
    if (exitCode !== exitCodes.passed) return
    // Its stack trace shows who called `process.exit()`.
    const error = new PreflightError('RP9001', 'the process ended before the command had finished', {
      fix: 'If a plugin calls `process.exit()`, as the lines below show, remove the call.',
    })
    process.exitCode = exitCodes.internal
    writeSync(process.stderr.fd, formatCommandError(error, argv, standardStreams().stderr))
  }
  process.on('exit', onExit)
  return () => process.off('exit', onExit)
}
