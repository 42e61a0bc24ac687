import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { PreflightError } from '@restate-preflight/core'
import { fileProblem, isProgramMissing, orNotWritten } from '@restate-preflight/core/host'
import { execa } from 'execa'
import { commandWords, dumpCommand, versionCommand } from './server-command.ts'
import type { ServerComplaint, Server } from './server.ts'
import { withoutValues } from '../read/secrets.ts'
import { byId, idOf, type Setting } from '../read/setting.ts'
import { tomlSettings, tomlText } from '../read/toml-settings.ts'

/**
 * Runs the command in `--server`, only with `--version` and `--dump-config`. Disposing it ends its runs and deletes their files.
 * Its methods reject with RP1080, or with the reason of the signal.
 */
export const serverProgram = (
  command: string,
  switches: readonly string[],
  signal: AbortSignal,
  onRun: () => void,
): Server & Disposable => {
  const typed = commandWords(command)
  const words = [...typed, ...switches.filter((flag) => !typed.includes(flag))]
  const [program = '""'] = words
  const unusable = (problem: string) =>
    new PreflightError('RP1080', `${program} ${problem}`, { target: program })
  const folder = temporaryFolder()
  const disposal = new AbortController()
  const cancelSignal = AbortSignal.any([signal, disposal.signal])
  const inTurn = lanes(4)
  let runs = 0

  const run = async ([file = '', ...args]: readonly string[], variables: Record<string, string>) => {
    cancelSignal.throwIfAborted()
    const result = await execa(file, args, {
      // Wrappers such as npx need PATH.
      env: { PATH: process.env['PATH'], ...variables },
      extendEnv: false,
      stdin: 'ignore',
      reject: false,
      maxBuffer: 16 * 2 ** 20,
      cancelSignal,
      killDescendants: true,
      forceKillAfterDelay: 1000,
    })
    cancelSignal.throwIfAborted()
    onRun()
    if (isProgramMissing(result.code, file, process.env['PATH'], existsSync)) throw unusable('was not found.')
    if (result.code !== undefined) throw unusable(`could not be started: ${fileProblem(result.cause)}`)
    return { ...result, stderr: stripVTControlCharacters(result.stderr) }
  }
  const failure = ({ stderr, exitCode }: { stderr: string; exitCode?: number | undefined }) =>
    stderr.trim().split('\n').slice(0, 5).join('\n').slice(0, 1000) || `exit code ${exitCode ?? 'unknown'}`

  const dump: Server['dump'] = async (settings, source) => {
    // Without a name, the server compares the name of this machine with the folders in `base-dir`.
    const isNamed = settings.some(({ id }) => id === 'node-name')
    const given = settings
      .filter(({ form }) => form === 'variable')
      .map(({ key, variable = key, text }) => [variable, text] as const)
    const variables = isNamed ? given : [...given, ['RESTATE_NODE_NAME', standInName] as const]
    const name = join(folder, String(runs++))
    const files = { toml: `${name}.toml`, variables: `${name}.env` }
    const lines = variables.map(([key, text]) => `${key}=${text.replaceAll('\n', ' ')}\n`)
    cancelSignal.throwIfAborted()
    write(files.toml, source ?? tomlText(settings.filter(({ form }) => form === 'toml')))
    write(files.variables, lines.join(''))
    const result = await run(dumpCommand(words, files), Object.fromEntries(variables))
    if (result.failed) {
      const refusal = settings.length > 0 || source !== undefined ? findServerRefusal(result.stderr) : null
      if (refusal === null) throw unusable(`failed: ${withoutValues(failure(result), settings)}`)
      return refusal
    }
    const dumped = dumpIn(result.stdout)
    if (dumped === null) throw unusable('did not print a configuration for --dump-config.')
    if (!dumped.some(({ id }) => id === 'node-name'))
      throw unusable('does not pass variables on to the server.')
    return {
      kind: 'dump',
      settings: byId(dumped.filter(({ id, scalar }) => id !== 'node-name' || scalar !== standInName)),
      warnings: result.stderr
        .split('\n')
        .filter((line) => /deprecat|no longer|no effect/i.test(line) && !line.startsWith('npm ')),
    }
  }

  return {
    version: async () => {
      const result = await run(versionCommand(words), {})
      if (result.failed) throw unusable(`failed: ${failure(result)}`)
      const version = /^restate-server (\d\S*)/m.exec(result.stdout)?.[1]
      if (version === undefined) throw unusable('is not restate-server, according to its --version.')
      return version
    },
    dump: (settings, source) => inTurn(() => dump(settings, source)),
    [Symbol.dispose]: () => {
      disposal.abort()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

/** The reason in the error output of the server; null if the command failed for another reason. */
export const findServerRefusal = (stderr: string): ServerComplaint | null => {
  const [, loading, flag, panic] =
    /^\[RT0002\] [^:]+: ([^]*?)(?:\n\n|$(?![^]))|^error: (invalid value .*|a value is required .*)|panicked at .*\n(.*)/m.exec(
      stderr,
    ) ?? []
  const text = loading ?? flag ?? (panic === undefined ? undefined : `the server crashes: ${panic}`)
  if (text === undefined) return null
  const [, message = text, key] = /^([^]*) for key "(?:default\.)?(.*?)" in [^]*$/.exec(text) ?? []
  const path = key
    ?.toLowerCase()
    .split('.')
    .map((part) => (/^\d+$/.test(part) ? Number(part) : part))
  return {
    kind: 'refusal',
    // The name of the file differs between runs.
    message: message.replace(/ in \S+ TOML file\s*$/, '').trim(),
    id: path === undefined ? null : idOf(path),
  }
}

const standInName = 'restate-preflight-stand-in'

/** Only this user can enter the folder, because its files contain secrets. */
const temporaryFolder = (): string => {
  try {
    return mkdtempSync(join(tmpdir(), 'restate-preflight-'))
  } catch (cause) {
    throw new PreflightError('RP1205', `Cannot create a folder in ${tmpdir()}: ${fileProblem(cause)}`, {
      cause,
    })
  }
}

const write = (file: string, text: string): void => orNotWritten(file, () => writeFileSync(file, text))

const dumpIn = (stdout: string): readonly Setting[] | null => {
  try {
    const settings = tomlSettings(stdout, '')
    return settings.length === 0 ? null : settings
  } catch {
    return null
  }
}

/** Runs at most `count` tasks at a time. */
const lanes = (count: number): (<T>(task: () => Promise<T>) => Promise<T>) => {
  const ends: Promise<unknown>[] = Array.from({ length: count }, () => Promise.resolve())
  return (task) => {
    const result = (ends.shift() ?? Promise.resolve()).then(task)
    ends.push(result.catch(() => {}))
    return result
  }
}
