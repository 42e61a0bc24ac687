import { PreflightError } from '@restate-preflight/core'
import { exitCodes, type Report } from '@restate-preflight/engine'
import { standardStreams } from '../../output/streams.ts'
import { describeError } from '../../running/errors.ts'
import type { RunOptions } from '../../running/run-command.ts'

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
    if (command.length > 0) process.exitCode = await run(command, flags)
    return
  }
  const isInterrupted = gate.exitCode === exitCodes.interrupted || gate.exitCode === exitCodes.terminated
  if (flags['on-fail'] === undefined || isInterrupted) return
  const env = { RESTATE_PREFLIGHT_VERDICT: verdict, RESTATE_PREFLIGHT_EXIT_CODE: String(gate.exitCode) }
  await run([flags['on-fail']], flags, { shell: true, env })
}

const run = async (
  command: readonly string[],
  flags: NextFlags,
  options: RunOptions = {},
): Promise<number> => {
  const { runCommand } = await import('../../running/run-command.ts')
  const ended = await runCommand(command, options)
  if (typeof ended === 'number') return ended
  const [file = ''] = command
  const error = new PreflightError('RP1018', `${file} could not be started: ${ended.reason}`, {
    target: file,
  })
  process.stderr.write(describeError(error, [], standardStreams(flags['no-color']).stderr))
  return ended.exitCode
}
