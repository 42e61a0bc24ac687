import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import type { VerifyInput } from '@restate-preflight/engine'
import { runCommand } from '../gate/run-command.ts'
import type { Progress } from '../output/progress.ts'

/** The deployment that the command line names, and the words after `--`. */
export interface Operands {
  readonly name: string | undefined
  readonly command: readonly string[]
}

/** `verify -- Cart` names a deployment. So a single word is only a command if it is a path, or a program that names no deployment. */
export const resolveOperands = async (
  given: Operands,
  isRegistered: (word: string) => Promise<boolean>,
): Promise<Operands> => {
  const [word, ...args] = given.command
  if (given.name !== undefined || word === undefined || args.length > 0 || /^[^:]*\/|\\/.test(word))
    return given
  const isProgram = (process.env['PATH'] ?? '')
    .split(delimiter)
    .some((folder) => existsSync(join(folder, word)))
  return isProgram && !(await isRegistered(word)) ? given : { name: word, command: [] }
}

/** The command as a smoke test, which throws RP1018 if it cannot start. */
export const smokeTestOf = (command: readonly string[], progress: Progress): VerifyInput['smokeTest'] => {
  const [program] = command
  if (program === undefined) return undefined
  return {
    program,
    run: async (until) => {
      progress.done()
      const ended = await runCommand(command, { until })
      if (typeof ended === 'number') return ended
      throw new PreflightError('RP1018', `${program} could not be started: ${ended.reason}`, {
        target: program,
        fix: "Check its name, path and permissions. It does not run in a shell: for pipes or variables, use -- sh -c '…'.",
      })
    },
  }
}
