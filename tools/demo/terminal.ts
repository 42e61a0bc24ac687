import { mkdtempDisposable, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { styleText } from 'node:util'
import { restateBinary, restatectlBinary } from '@restate-preflight/local-cluster'
import { cliPath } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'

/** A temporary folder in which the demo types its commands. */
export interface Terminal extends AsyncDisposable {
  readonly folder: string
  /** Fires on Ctrl-C. */
  readonly signal: AbortSignal
  /** Prints the next numbered heading. */
  showStep(title: string, explanation?: string): void
  /** Prints a command line and runs it. Throws if it ends with another exit code. */
  type(line: string, exitCode?: number): Promise<void>
  /** Runs a command line that must succeed, without showing anything. Returns its output. */
  capture(line: string): Promise<string>
}

export const bold = (text: string): string => styleText('bold', text)
export const dim = (text: string): string => styleText('dim', text)
export const say = (text = ''): void => void process.stdout.write(`${text}\n`)

export const openTerminal = async (signal: AbortSignal): Promise<Terminal> => {
  const programs = [process.execPath, restateBinary(), restatectlBinary()]
  const scratch = await mkdtempDisposable(join(tmpdir(), 'restate-preflight-demo-'))
  const folder = scratch.path
  await symlink(cliPath, join(folder, 'restate-preflight'))
  // The variables and environments of the reader may select a real cluster, or a real history.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('RESTATE'))
  const env = {
    ...Object.fromEntries(inherited),
    PATH: [folder, ...programs.map(dirname), process.env['PATH']].join(delimiter),
    RESTATE_CLI_CONFIG_HOME: folder,
    XDG_STATE_HOME: join(folder, 'state'),
  }
  const options = { cwd: folder, env, extendEnv: false, cancelSignal: signal, timeout: 300_000 }
  let step = 0
  return {
    folder,
    signal,
    showStep: (title, explanation) => {
      say(`\n${bold(`${++step}. ${title}`)}`)
      if (explanation !== undefined) say(dim(`   ${explanation}`))
    },
    type: async (line, expected = 0) => {
      say(dim(`\n$ ${line}`))
      const { exitCode } = await execa('sh', ['-c', `exec ${line}`], {
        ...options,
        stdio: 'inherit',
        reject: false,
      })
      signal.throwIfAborted()
      if (exitCode !== expected) throw new Error(`expected exit code ${expected}, got ${exitCode}`)
    },
    capture: async (line) => (await execa('sh', ['-c', line], options)).stdout,
    [Symbol.asyncDispose]: scratch.remove,
  }
}
