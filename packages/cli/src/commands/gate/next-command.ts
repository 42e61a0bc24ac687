import { PreflightError } from '@restate-preflight/core'
import { exitCodes, type Report } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'
import { standardStreams } from '../../output/streams.ts'
import { formatCommandError } from '../../running/errors.ts'
import { type NotStarted, runCommand } from '../../processes/run-command.ts'

interface NextFlags {
  readonly 'on-fail'?: string | undefined
  readonly 'no-color': boolean
}

/** Runs the command if the gate has passed, and takes over its exit code. Otherwise runs `--on-fail`, unless the user has interrupted the gate. */
export const runNextCommand = async (
  { gate, verdict }: Report,
  command: readonly string[],
  flags: NextFlags,
): Promise<void> => {
  if (gate.passed) {
    if (command.length === 0) return
    const ended = await runCommand(command)
    if (typeof ended !== 'number') explainNotStarted(command[0] ?? '', ended, flags)
    process.exitCode = typeof ended === 'number' ? ended : ended.exitCode
    return
  }
  const isInterrupted = gate.exitCode === exitCodes.interrupted || gate.exitCode === exitCodes.terminated
  if (flags['on-fail'] === undefined || isInterrupted) return
  const env = { RESTATE_PREFLIGHT_VERDICT: verdict, RESTATE_PREFLIGHT_EXIT_CODE: String(gate.exitCode) }
  const ended = await runCommand([flags['on-fail']], { shell: true, env })
  if (typeof ended === 'number') return
  if (ended.isCancelled === true) process.exitCode = ended.exitCode
  explainNotStarted(ended.isCancelled === true ? '--on-fail' : flags['on-fail'], ended, flags)
}

const explainNotStarted = (name: string, { reason, isCancelled }: NotStarted, flags: NextFlags): void => {
  if (isCancelled === true) {
    process.stderr.write(`${printable(name)} was not run, because the gate ${reason}.\n`)
    return
  }
  const error = new PreflightError('RP1018', `${name} could not be started: ${reason}`, { target: name })
  process.stderr.write(formatCommandError(error, [], standardStreams(flags['no-color']).stderr))
}
