import { fileURLToPath } from 'node:url'
import { execa } from 'execa'

/** The built command of this checkout, or the one that `--cli` of `npm run proof` and `npm run bench` names. */
export const cliPath: string =
  process.env['PREFLIGHT_CLI'] ??
  fileURLToPath(new URL('../../../cli/bin/restate-preflight.js', import.meta.url))

export interface CliResult {
  /** Undefined if a signal has ended the command. */
  readonly exitCode?: number
  readonly stdout: string
  readonly stderr: string
  readonly durationMs: number
  readonly timedOut: boolean
}

interface CliOptions {
  /** In milliseconds; 20 minutes by default. */
  readonly timeout?: number
  readonly cancelSignal?: AbortSignal
  readonly cwd?: string
  readonly env?: Readonly<Record<string, string | undefined>>
  readonly nodeFlags?: readonly string[]
  /** The bin script. Default: `cliPath`. */
  readonly build?: string
  /** What starts the command, instead of Node.js with the bin script. */
  readonly program?: readonly string[]
  readonly input?: string
  /** By default, the command has no input. A pipe stays open, as in a pipeline. */
  readonly stdin?: 'pipe'
  /** For an output that is too large to keep. */
  readonly stdout?: 'ignore'
  /** Called with each piece of stderr, as it is written. */
  readonly onStderr?: ((piece: string) => void) | undefined
}

/** Runs the command to its end, whatever its exit code. */
export const runCli = async (
  args: readonly string[],
  {
    nodeFlags = [],
    build = cliPath,
    program = [process.execPath, ...nodeFlags, build],
    onStderr,
    ...options
  }: CliOptions = {},
): Promise<CliResult> => {
  const [file = '', ...before] = program
  const running = execa(file, [...before, ...args], {
    reject: false,
    stdin: 'ignore',
    timeout: 20 * 60_000,
    ...options,
  })
  running.stderr.on('data', (piece: Buffer) => onStderr?.(piece.toString()))
  const result = await running
  return Object.assign(result, { stdout: result.stdout ?? '' })
}

const printUsage = `data:text/javascript,process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))`

/** Runs the command, and also returns the resources that it has used. */
export const measureCli = async (
  args: readonly string[],
  nodeFlags: readonly string[] = [],
  options: CliOptions = {},
): Promise<CliResult & { readonly used: NodeJS.ResourceUsage }> => {
  // A process inherits the peak memory of its parent, so a shell stands between.
  const shell = ['sh', '-c', '"$@"; exit $?', 'sh']
  const program = [...shell, process.execPath, ...nodeFlags, '--import', printUsage, options.build ?? cliPath]
  const result = await runCli(args, { ...options, program })
  return { ...result, used: JSON.parse(result.stderr.split('\n').at(-1) ?? '') as NodeJS.ResourceUsage }
}

/** The environment of a command whose clock is wrong. */
export const wrongClock = (aheadMs: number): Readonly<Record<string, string>> =>
  aheadMs === 0
    ? {}
    : {
        NODE_OPTIONS: `--import=${new URL('../../src/harness/wrong-clock.ts', import.meta.url).href}`,
        CLOCK_AHEAD_MS: String(aheadMs),
      }
