import * as Flags from '@oclif/core/flags'
import { nearestWord } from '@restate-preflight/config'
import {
  abortCause,
  type Condition,
  parseCondition,
  conditionWords,
  exitCodes,
  type PlannedCheck,
  reportSchemaVersion,
  signalExitCode,
  systemClock,
  waitFor,
  type WaitReport,
} from '@restate-preflight/engine'
import { PreflightError } from '@restate-preflight/core'
import { PreflightCommand } from '../running/base-command.ts'
import { startRun } from '../running/command-run.ts'
import { configFlags, connectionFlags, outputFlags, repeatable } from '../flags/flags.ts'
import { durationOf } from '../flags/flag-values.ts'
import { parseOutputs } from '../output/outputs.ts'
import { withDefaultTimeouts } from '../connect/default-timeouts.ts'
import { prepare } from '../plugins/prepare.ts'
import { showWait } from '../output/wait-progress.ts'
import { withLocalNode } from '../connect/with-nodes.ts'
import { examineRestarts } from '../check/examine-restarts.ts'

/** A wait takes longer than a check, but each snapshot should be recent, so a node that hangs must not delay it for long. */
const waitDefaults = { timeoutMs: 300_000, rpcTimeoutMs: 3_000 } as const

export default class Wait extends PreflightCommand {
  static override summary = 'Wait until a cluster reaches a state or a check passes.'
  static override description = `Reads the cluster repeatedly and prints to stderr what it is waiting for.

A condition is a cluster state (serving, degraded, …), "provisioned", a check ID, or service:NAME, which waits until the cluster serves and that service is registered.

Exit codes: 0 all conditions are met, 4 timed out, or waiting cannot help until an operator acts (split, orphan, lost data).`
  static override examples = [
    '<%= config.bin %> wait --for serving -s http://10.0.0.1:5122',
    '<%= config.bin %> wait --for service:Cart --admin-url http://localhost:9070',
    '<%= config.bin %> wait --for provisioned --timeout 30s',
    '<%= config.bin %> wait --for serving --for health/log-writable --hold 10s',
  ]
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    for: Flags.string({
      required: true,
      ...repeatable,
      description: 'condition to wait for; if repeated, all must be met',
      helpValue: 'CONDITION',
    }),
    hold: Flags.string({
      description: 'how long all conditions must remain met (default: 0)',
      helpValue: 'TIME',
    }),
    timeout: Flags.string({ description: 'give up after this time (default: 5m)', helpValue: 'TIME' }),
    'rpc-timeout': Flags.string({
      description: 'timeout for each RPC (default: 3s)',
      helpValue: 'TIME',
      helpGroup: 'CONNECTION',
    }),
    output: outputFlags.output,
    problems: Flags.boolean({
      char: 'q',
      description: 'do not print progress to stderr',
      helpGroup: 'OUTPUT',
    }),
    verbose: outputFlags.verbose,
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(Wait)
    const loaded = await this.readConfig(flags)
    const given = withDefaultTimeouts(this.settingsFrom(loaded, flags), waitDefaults)
    const settings = await withLocalNode(given, { evenIfDown: true })
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const holdMs = durationOf('hold', flags.hold, '10s') ?? 0
    const words = [...new Set(flags.for.flatMap((value) => value.split(',')))]
    const prepared = words.some((word) => word.includes('/'))
      ? await prepare(loaded, settings, { all: true })
      : null
    const conditions = words.map((word) => requireCondition(word, prepared?.plan.planned ?? []))
    using run = startRun(flags, settings, { prepared, isSilent: true })
    await using source = await run.open()
    const reporters = await import('@restate-preflight/reporters')
    using shown = showWait(run.streams.stderr, reporters, flags.problems)
    const outcome = await waitFor({
      source,
      conditions,
      holdMs,
      signal: run.signal,
      clock: systemClock,
      examine: (snapshot) => examineRestarts(snapshot, loaded, settings),
      onSnapshot: (progress) => shown.show(progress),
    })
    const report: WaitReport = {
      schemaVersion: reportSchemaVersion,
      tool: this.tool,
      ...outcome,
      exitCode: exitCodeOf(outcome.end, run.signal),
    }
    shown[Symbol.dispose]()
    run.finish(report, { outputs, exitCode: report.exitCode, pretty: reporters.waitPretty })
  }
}

const exitCodeOf = (end: WaitReport['end'], signal: AbortSignal): number => {
  switch (end) {
    case 'met':
      return exitCodes.passed
    case 'hopeless':
    case 'deadline':
      return exitCodes.waitDeadline
    case 'interrupted':
      return signalExitCode(abortCause(signal)) ?? exitCodes.interrupted
  }
}

const requireCondition = (word: string, checks: readonly PlannedCheck[]): Condition => {
  const condition = parseCondition(word, checks)
  if (condition !== undefined) return condition
  const known = [...conditionWords, ...checks.map(({ check }) => check.id)]
  const nearest = nearestWord(word, known)
  const hint =
    nearest === null
      ? ` Use ${conditionWords.join(', ')}, service:NAME or a check ID.`
      : ` Did you mean "${nearest}"?`
  throw new PreflightError('RP1007', `Unknown condition for --for: "${word}".${hint}`)
}
