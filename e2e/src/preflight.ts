import { randomUUID } from 'node:crypto'
import { copyFile, readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { keepEvidence } from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'
import { inject } from 'vitest'
import { expectDescribed } from './schemas.ts'

/** A step that solves a problem. */
interface Action {
  readonly text: string
  readonly command?: string
}

/** The steps without the question whether a restart is safe. */
export const listFixes = (actions: readonly Action[]): readonly Action[] =>
  actions.filter(({ command }) => !command?.includes(' can-i restart '))

/** Steps as one text, to search in. */
export const stepsText = (actions: readonly Action[]): string =>
  actions.map(({ text, command = '' }) => `${text} ${command}`.trim()).join('\n')

/** The fields of a report that scenarios assert: black box, so not the types of the tool. */
export interface Report {
  readonly verdict: string
  readonly grade: { readonly letter: string | null; readonly score: number | null }
  readonly coverage: number
  readonly gate: {
    readonly passed: boolean
    readonly exitCode: number
    readonly reasons: readonly { readonly text: string }[]
  }
  readonly run: {
    readonly aborted: boolean
    readonly rpcs: number
    readonly bytesReceived: number
    readonly durationMs: number
    readonly effects: readonly string[]
  }
  readonly scope: { readonly calls: { readonly status: string } }
  readonly cluster: {
    readonly name: string | null
    readonly impact: { readonly problem: string | null; readonly effect: string }
    readonly outages: readonly { readonly problem: string; readonly service?: string }[]
    readonly fingerprint: string | null
    readonly lifecycle: {
      readonly state: string
      readonly because: string
      readonly nextSteps: readonly Action[]
      readonly settling: boolean
    }
    readonly metadata: { readonly leader: string | null } | null
    readonly partitions: {
      readonly count: number
      readonly led: number | null
      readonly stopped: readonly {
        readonly partition: number
        readonly because: string
        readonly node: string | null
      }[]
    } | null
    readonly nodes: readonly {
      readonly id: string
      readonly name: string | null
      readonly address: string
      readonly state: string
    }[]
  }
  readonly checks: readonly {
    readonly id: string
    readonly outcome: string
    readonly reason: string | null
  }[]
  readonly findings: readonly {
    readonly id: string
    readonly check: string
    readonly message: string
    readonly severity: string
    readonly confirmation: string
    readonly key: string | null
    readonly summary: string
    readonly details: string
    readonly impact: string
    readonly magnitude: number
    readonly actions: readonly Action[]
    /** The id of the finding that it is folded under. */
    readonly causedBy: string | null
    readonly history?: { readonly since: string; readonly timesInWeek: number }
    readonly targets: readonly { readonly kind: string; readonly id: string }[]
    readonly evidence: readonly {
      readonly fact: string
      readonly node: string | null
      readonly value: unknown
    }[]
  }[]
  readonly errors: readonly {
    readonly code: string
    readonly target: string | null
    readonly layers: readonly string[]
    readonly actions?: readonly Action[]
  }[]
}

export interface Outcome {
  readonly exitCode: number | undefined
  readonly stdout: string
  readonly stderr: string
}

/** Where the fast tests find what the scenarios read. */
const recordings = fileURLToPath(new URL('../../packages/cli/test/recorded/', import.meta.url))
/** Whether snapshots are recorded for the fast tests. Clusters must have settled by then, which other runs need not wait for. */
export const isRecording = process.env['PREFLIGHT_RECORD'] === '1'

/** Runs the installed CLI. */
export const preflight = async (
  args: readonly string[],
  options: {
    readonly env?: Readonly<Record<string, string>>
    readonly cwd?: string
    readonly input?: string
    readonly signal?: AbortSignal
    readonly timeoutMs?: number
    /** The path of another installation of the command. */
    readonly program?: string | undefined
    /** A command that runs it, with the arguments that come before it. */
    readonly within?: readonly [string, ...string[]]
    /** Called with each piece of what it says on stderr, as it is said. */
    readonly onStderr?: (piece: string) => void
  } = {},
): Promise<Outcome> => {
  const { exitCode, stdout, stderr } = await runCli(args, {
    program: [...(options.within ?? []), options.program ?? binary()],
    cwd: options.cwd ?? inject('installation'),
    stdin: 'pipe',
    ...(options.input !== undefined && { input: options.input }),
    // Only ends a hang. A busy machine may need long.
    timeout: options.timeoutMs ?? 180_000,
    // Task runners set FORCE_COLOR, and Node warns on stderr where both are.
    env: { FORCE_COLOR: undefined, NO_COLOR: '1', ...options.env },
    ...(options.signal !== undefined && { cancelSignal: options.signal }),
    onStderr: options.onStderr,
  })
  await expectDescribed(args, stdout)
  return { exitCode, stdout, stderr }
}

/** The path of the installed command. */
export const binary = (): string => join(inject('installation'), 'node_modules/.bin/restate-preflight')

/** A file of `e2e/fixtures`, as installed. */
export const fixture = (name: string): string => join(inject('installation'), name)

const pace = 'health/metadata-reads-are-quick'

/** Reads take long on a busy machine, whatever the state of the cluster is. */
export const apartFromPace = ['--skip', pace]

/**
 * `check -o json`. The report and the exit code always agree. With PREFLIGHT_RECORD=1 (`npm run record`) the snapshot of
 * a named scenario is kept for the fast tests that replay it.
 */
export const check = async (
  address: string,
  options: {
    readonly scenario?: string
    readonly args?: readonly string[]
    readonly within?: readonly [string, ...string[]]
  } = {},
): Promise<Report & { readonly snapshotFile: string }> => {
  const { scenario, args = [], within } = options
  // Tests run side by side.
  const file = fixture(`${scenario ?? randomUUID()}.json`)
  const outcome = await preflight(
    [
      ...['check', '-s', address, '-o', 'json', '--save-snapshot', file, ...args],
      ...(args.includes(pace) ? [] : apartFromPace),
    ],
    within === undefined ? {} : { within },
  )
  await keepEvidence(`${Date.now()}-${basename(file)}`, () => readFile(file, 'utf8'))
  const report = parse(outcome)
  if (report.gate.exitCode !== outcome.exitCode) {
    throw new Error(`the report says exit code ${report.gate.exitCode}, the process ${outcome.exitCode}`)
  }
  if (isRecording && scenario !== undefined) await copyFile(file, join(recordings, `${scenario}.json`))
  return { ...report, snapshotFile: file }
}

/** `status -o json`. */
export const status = async (address: string): Promise<Pick<Report, 'cluster' | 'errors'>> =>
  parse(await preflight(['status', '-s', address, '-o', 'json']))

const parse = ({ stdout, stderr, exitCode }: Outcome): Report => {
  try {
    return JSON.parse(stdout) as Report
  } catch {
    throw new Error(
      `no JSON on stdout (exit code ${exitCode}): ${stdout.slice(0, 500)}\n${stderr.slice(0, 2_000)}`,
    )
  }
}

/** Findings above info, as `check/message` with their targets. */
export const problems = (report: Report): readonly string[] =>
  report.findings
    .filter(({ severity, confirmation }) => severity !== 'info' && confirmation !== 'transient')
    .map(
      ({ check: id, message, targets }) => `${id} ${message} ${targets.map((target) => target.id).join(',')}`,
    )

/** The finding of a check, for closer looks. */
export const findingOf = (report: Report, id: string): Report['findings'][number] => {
  const found = report.findings.find((finding) => finding.check === id)
  if (found === undefined)
    throw new Error(`no finding of ${id}; there are: ${problems(report).join('; ') || 'none'}`)
  return found
}

/** The state of a node by its name. */
export const stateOf = (report: Pick<Report, 'cluster'>, name: string): string | undefined =>
  report.cluster.nodes.find((node) => node.name === name)?.state
