import { writeSync } from 'node:fs'
import { PreflightError } from '@restate-preflight/core'
import { exitCodes } from '@restate-preflight/engine'
import { describeError } from './errors.ts'
import { isCommandRunning } from '../gate/run-command.ts'
import { standardStreams } from '../output/streams.ts'

/**
 * Ends the process with the exit code for internal errors after an uncaught exception. The default of Node.js, 1, would mean that the
 * checks failed. If the verdict is already known, its exit code is kept. If the gate has started a command, the process waits for it.
 */
export const exitOnUncaughtErrors = (argv: readonly string[]): void => {
  const end = (error: unknown): void => {
    const cause = error instanceof Error ? error : new Error(String(error))
    process.stderr.write(describeError(cause, argv, standardStreams().stderr))
    if (!isCommandRunning()) process.exit(process.exitCode || exitCodes.internal)
  }
  process.on('uncaughtException', end)
  process.on('unhandledRejection', end)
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
    writeSync(process.stderr.fd, describeError(error, argv, standardStreams().stderr))
  }
  process.on('exit', onExit)
  return () => process.off('exit', onExit)
}
