import { existsSync, fstatSync } from 'node:fs'
import { basename, delimiter, resolve } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import type { VerifyInput } from '@restate-preflight/engine'
import { runCommand } from '../gate/run-command.ts'
import type { Progress } from '../output/progress.ts'

/** The deployment that the command line names, and the words after `--`. */
export interface Operands {
  readonly name: string | undefined
  readonly command: readonly string[]
}

/**
 * `verify -- Cart` names a deployment. So a single word is only a command if it is a path, or a program that names no deployment.
 * `waits`: whether the deployment may be registered later.
 * @throws PreflightError RP1018 or RP1052 if the word is neither.
 */
export const resolveOperands = async (
  given: Operands,
  isRegistered: (word: string) => Promise<boolean>,
  waits: boolean,
): Promise<Operands> => {
  const [word, ...args] = given.command
  if (word !== undefined && /\s/.test(word) && !isProgram(word))
    throw notStarted(
      programOf(word),
      'the command and its arguments are one word',
      'Remove the quotes around the command.',
    )
  if (given.name !== undefined || word === undefined || args.length > 0 || isPath(word)) return given
  const named = { name: word, command: [] }
  if (word.includes(':') || (await isRegistered(word))) return named
  if (isProgram(word)) return given
  if (waits && /^[A-Z]\w*$/.test(word) && !existsSync(word)) return named
  throw new PreflightError(
    'RP1052',
    `"${word}" is neither a program on the PATH nor a registered deployment or service.`,
    {
      target: word,
      fix: `For a smoke test, install the program, or give its path: -- ./${word}. Put a deployment or service before the --.`,
    },
  )
}

/** The command as a smoke test, which throws RP1018 if it cannot start. */
export const smokeTestOf = (command: readonly string[], progress: Progress): VerifyInput['smokeTest'] => {
  const [program, ...args] = command
  if (program === undefined) return undefined
  return {
    program,
    run: async (until) => {
      progress.done()
      // On Windows, cmd.exe would report a missing program with the exit code of a failed test.
      if (!isProgram(program)) throw notStarted(program, 'command not found')
      // A terminal is not passed on, and a shell without input succeeds.
      if (args.length === 0 && /^(?:ba|da|z)?sh$/.test(basename(program)) && fstatSync(0).isCharacterDevice())
        throw notStarted(program, 'it has no script', 'Name a script, or pipe it into verify.')
      const ended = await runCommand(command, { until })
      if (typeof ended === 'number') return ended
      throw notStarted(program, ended.reason)
    },
  }
}

const notStarted = (
  program: string,
  reason: string,
  advice = 'Check its name, path and permissions.',
): PreflightError =>
  new PreflightError('RP1018', `${program} could not be started: ${reason}`, {
    target: program,
    fix: `${advice} It does not run in a shell: for pipes or variables, use -- sh -c '…'.`,
  })

/** Arguments and the values of variables can be secrets. */
const programOf = (line: string): string => line.trim().replace(/[\s=].*/s, '')

const isPath = (word: string): boolean => /^[^:]*\/|\\/.test(word)

/** Windows also searches the working directory, and adds extensions. */
const isProgram = (word: string): boolean => {
  const { PATH = '/usr/bin:/bin', PATHEXT = '.COM;.EXE;.BAT;.CMD' } = process.env
  const isWindows = process.platform === 'win32'
  const folders = isPath(word) ? ['.'] : [...(isWindows ? ['.'] : []), ...PATH.split(delimiter)]
  const names = ['', ...(isWindows ? PATHEXT.split(';') : [])].map((extension) => word + extension)
  return folders.some((folder) => names.some((name) => existsSync(resolve(folder, name))))
}
