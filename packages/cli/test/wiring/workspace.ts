/** Runs commands in this process, as a user would type them in an empty folder. */
import { once } from 'node:events'
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { AddressInfo, Server, Socket } from 'node:net'
import { Config } from '@oclif/core'
import type { Report } from '@restate-preflight/engine'
import {
  simulate,
  type SimulatedCluster,
  type SimulationOptions,
} from '@restate-preflight/testkit/simulation'
import { onTestFinished, vi } from 'vitest'
import { commands } from '../../src/commands.ts'
import { findCommandName } from '../../src/help/unknown-command.ts'
import { formatCommandError, chooseErrorExitCode } from '../../src/running/errors.ts'
import { temporaryFolder } from '../folder.ts'

export interface Outcome {
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
}

/** The configuration that commands find by themselves. */
export const configFile = 'restate-preflight.config.yaml'

/** For `beforeEach`. The folder has two snapshots of a real cluster: `healthy.json` and `node-killed.json`. */
export const enterWorkspace = async (): Promise<() => Promise<void>> => {
  const [folder, previous] = [await temporaryFolder(), process.cwd()]
  process.chdir(folder.path)
  for (const name of ['healthy.json', 'node-killed.json'])
    copyFileSync(new URL(`../recorded/${name}`, import.meta.url), name)
  for (const name of Object.keys(process.env))
    if (/^(?:RESTATE|KUBE|GITHUB_|NO_COLOR|FORCE_COLOR)|_PROXY$/i.test(name)) vi.stubEnv(name, undefined)
  const env = {
    XDG_STATE_HOME: folder.path,
    RESTATE_CLI_CONFIG_HOME: folder.path,
    KUBECONFIG: folder.file('kubeconfig'),
    // Simulated clusters do not change by themselves, but a busy machine can delay them.
    RESTATE_PREFLIGHT_CONFIRM: 'off',
    RESTATE_PREFLIGHT_SETTLE: '0',
    RESTATE_PREFLIGHT_CONNECT_TIMEOUT: '30s',
    RESTATE_PREFLIGHT_RPC_TIMEOUT: '30s',
  }
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
  return async () => {
    vi.unstubAllEnvs()
    process.chdir(previous)
    await folder[Symbol.asyncDispose]()
  }
}

/** `gate` does not pass an old snapshot. */
export const setClockToSnapshots = (): void => {
  const { endedAt } = readJson('node-killed.json') as { endedAt: string }
  vi.spyOn(Date, 'now').mockReturnValue(Date.parse(endedAt))
}

/** Double quotes keep words together. `onStderr` is called for each write. */
export const run = async (line: string, onStderr?: () => void): Promise<Outcome> => {
  const words = Array.from(line.matchAll(/"([^"]*)"|\S+/g), ([word, quoted]) => quoted ?? word)
  const name = findCommandName(words, Object.keys(commands)) ?? ''
  const Command: new (words: string[], config: Config) => { run(): Promise<unknown> } =
    commands[name.replaceAll(' ', ':') as keyof typeof commands]
  const config = await Config.load({
    root: process.cwd(),
    pjson: { name: 'test', version: '0.0.0', oclif: {} },
  })
  const written = { stdout: '', stderr: '' }
  const capture = (stream: keyof typeof written) =>
    vi.spyOn(process[stream], 'write').mockImplementation((text, done: unknown) => {
      written[stream] += String(text)
      if (stream === 'stderr') onStderr?.()
      if (typeof done === 'function') process.nextTick(done)
      return true
    })
  using _stdout = capture('stdout')
  using _stderr = capture('stderr')
  process.exitCode = undefined
  try {
    await new Command(words.slice(name.split(' ').length), config).run()
  } catch (error) {
    written.stderr += formatCommandError(error, [], { isTerminal: false, width: 100, color: false })
    process.exitCode ||= chooseErrorExitCode(error)
  }
  const exitCode = Number(process.exitCode ?? 0)
  process.exitCode = undefined
  return { exitCode, ...written }
}

/** The exit codes of a line with each of these endings. */
export const exitCodes = async (line: string, ...endings: readonly string[]): Promise<readonly number[]> => {
  const codes: number[] = []
  for (const ending of endings) codes.push((await run(`${line} ${ending}`)).exitCode)
  return codes
}

/** The JSON report of a line. */
export const readReport = async (line: string): Promise<Report> => {
  const { stdout, stderr } = await run(`${line} -o json`)
  if (stdout === '') throw new Error(stderr)
  return JSON.parse(stdout) as Report
}

/** Runs `gate` with a command and `--on-fail`. `ran` names what it has started. */
export const deploy = async (
  args: string,
  onStderr?: () => void,
): Promise<Outcome & { readonly ran: readonly string[] }> => {
  const outcome = await run(`gate ${args} --on-fail "touch on-fail" -- touch command`, onStderr)
  const ran = ['command', 'on-fail'].filter((file) => existsSync(file))
  for (const file of ran) rmSync(file)
  return { ...outcome, ran }
}

export const writeJson = (file: string, value: unknown): void => writeFileSync(file, JSON.stringify(value))

export const readJson = (file: string): unknown => JSON.parse(readFileSync(file, 'utf8'))

/** A simulated cluster with an Admin API, until the end of the test. */
export const startCluster = async (options: SimulationOptions = {}): Promise<SimulatedCluster> => {
  const cluster = await simulate({ services: {}, ...options })
  onTestFinished(() => cluster.stop())
  return cluster
}

/** Listens until the end of the test, and returns the host and the port. */
export const listen = async (server: Server): Promise<string> => {
  const sockets: Socket[] = []
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)))
  onTestFinished(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}
