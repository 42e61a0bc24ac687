import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import type { LoadedConfig, Settings } from '@restate-preflight/config'
import {
  abortCause,
  exitCodes,
  gateAgain,
  type GatePolicy,
  type Report,
  signalExitCode,
  systemClock,
} from '@restate-preflight/engine'
import { PreflightError } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import { formatNames, printable } from '@restate-preflight/reporters/formats'
import { PreflightCommand } from '../../running/base-command.ts'
import { checkCluster } from '../../check/check-cluster.ts'
import { type RunFlags, startRun } from '../../running/command-run.ts'
import { expectedIn } from '../../compat/files.ts'
import { formatsFor } from '../../compat/formats.ts'
import { describeError } from '../../running/errors.ts'
import {
  acceptanceFlags,
  configFlags,
  connectionFlags,
  formatFlag,
  judgementFlags,
  outputFlags,
  recordFlags,
} from '../../flags/flags.ts'
import { durationOf } from '../../flags/flag-values.ts'
import { splitAtDashes } from '../../flags/dashes.ts'
import type { RunOptions } from '../../running/run-command.ts'
import { withCustomNotes } from '../../plugins/custom-notes.ts'
import { parseOutputs } from '../../output/outputs.ts'
import { prepareForGate, waiversOf, wantedOf, type Prepared } from '../../check/prepare.ts'
import { onSameCluster } from '../../advice/same-cluster.ts'
import { readReport } from '../../connect/source.ts'
import { outputFailure } from '../../output/standard-streams.ts'
import { standardStreams, type Streams } from '../../output/streams.ts'
import { type ChosenSettings, withTargetFor } from '../../connect/with-nodes.ts'

export default class Gate extends PreflightCommand {
  static override summary = 'Run a command only if the cluster passes the gate.'
  static override description = `Checks the cluster as check does, and prints the report to stderr. If the check passes, gate runs the command, forwards signals to it, and exits with its exit code (127 if the command was not found, 126 if it is not executable, 128 + N if signal N ended it). Otherwise, the command does not run, and the exit code is that of check: 1 findings, 2 invalid usage, 3 inconclusive.`
  static override examples = [
    '<%= config.bin %> gate pre-deploy -s http://10.0.0.1:5122 -- ./deploy.sh',
    {
      description: 'Wait up to 5 min for the gate to pass',
      command: '<%= config.bin %> gate pre-deploy --wait 5m -- ./deploy.sh',
    },
    {
      description: 'Use the report of an earlier job',
      command: '<%= config.bin %> gate pre-deploy --report report.json -- ./deploy.sh',
    },
    { description: 'Show every rule of the gate', command: '<%= config.bin %> gate pre-deploy --explain' },
  ]
  static override strict = false
  static override args = {
    what: Args.string({
      description:
        'a profile (default, pre-deploy, maintenance, audit), or checks selected by ID, glob, plugin or tag:NAME',
      name: 'PROFILE|CHECK…',
      ignoreStdin: true,
    }),
  }
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    ...judgementFlags,
    ...acceptanceFlags,
    ...outputFlags,
    ...recordFlags,
    output: formatFlag(formatNames, 'none'),
    problems: Flags.boolean({
      char: 'q',
      description: 'print problems only, and nothing if the gate passes',
      helpGroup: 'OUTPUT',
    }),
    wait: Flags.string({
      description: 'wait until the gate passes, for at most this time',
      helpValue: 'TIME',
      exclusive: ['from', 'report'],
    }),
    'on-fail': Flags.string({
      description: 'run this shell command if the gate does not pass',
      helpValue: 'COMMAND',
    }),
    explain: Flags.boolean({ description: 'show every rule of the gate, and which one decided' }),
    from: Flags.string({
      description: 'check this saved snapshot instead of a cluster',
      helpValue: 'FILE',
      exclusive: ['address', 'namespace', 'record'],
    }),
    report: Flags.string({
      description: 'use this JSON report of check instead of checking a cluster',
      helpValue: 'FILE',
      exclusive: ['from', 'waivers', 'record', 'cluster', 'address', 'namespace', 'single-address'],
    }),
  }

  override async run(): Promise<void> {
    const { own, command } = splitAtDashes(this.argv)
    const { flags, argv } = await this.parse(Gate, own)
    if (command.length === 0 && !flags.explain)
      throw new PreflightError('RP1007', 'Missing command. Put it after --, for example: gate -- ./deploy.sh')
    const loaded = await this.readConfig(flags)
    const settings = this.settingsOfWords(loaded, flags, argv)
    const policy: GatePolicy = { ...settings, waiversInForce: true }
    const outputs =
      settings.output.length === 0 ? [] : parseOutputs(settings.output, formatsFor(settings.output))
    const prepared = await prepareForGate(loaded, settings)
    const waitMs = durationOf('wait', flags.wait, '5m') ?? null
    const streams = standardStreams(flags['no-color'])
    const saved = flags.report === undefined ? null : await readReport(flags.report)
    const { report, settings: used } =
      saved === null
        ? await this.checkTargets(loaded, settings, { flags, prepared, policy, waitMs })
        : {
            settings,
            report: withCustomNotes(
              gateAgain(saved, policy, {
                ofDeployment: prepared.plan.ofDeployment,
                nowMs: systemClock.now(),
                wanted: expectedIn(saved, wantedOf(prepared), {
                  named: settings.select,
                  config: loaded.config,
                }),
              }),
              prepared,
              settings,
            ),
          }
    process.exitCode = report.gate.exitCode
    const shown = onSameCluster(report, flags, used)
    // The shell has already replaced variables in the arguments, which may be secrets.
    const [program] = command
    const { isShown, sayUnwritten, writeFormats, writeToStderr } =
      await import('../../output/write-formats.ts')
    if (outputs.length > 0) {
      const context = { flags, stdout: streams.stdout, plugins: prepared.plugins, env: process.env }
      const failures = await writeFormats(outputs, shown, {
        ...context,
        program: report.gate.passed ? undefined : program,
      })
      sayUnwritten(failures, streams.stderr)
      // If the evidence could not be written, the command does not run. Errors of the output are reported at the end, as in every
      // command.
      const isWritten = failures.length === 0 && (await outputFailure()) === undefined
      if (!isWritten && report.gate.passed) return
    }
    const isSilent = flags.problems && report.gate.passed
    if (!isSilent && !outputs.some((output) => output.format === 'pretty' && isShown(output)))
      await writeToStderr(shown, { flags, stderr: streams.stderr, program })
    if (flags.explain) {
      const { ruleLines } = await import('./rule-lines.ts')
      process.stderr.write(`${ruleLines(report).join('\n')}\n`)
    }
    if (report.gate.passed) {
      if (command.length > 0) process.exitCode = await run(command, streams)
      return
    }
    const interrupted = [exitCodes.interrupted, exitCodes.terminated].some(
      (code) => code === report.gate.exitCode,
    )
    if (flags['on-fail'] !== undefined && !interrupted)
      await run([flags['on-fail']], streams, {
        shell: true,
        env: {
          RESTATE_PREFLIGHT_VERDICT: report.verdict,
          RESTATE_PREFLIGHT_EXIT_CODE: String(report.gate.exitCode),
        },
      })
  }

  /** The command probably deploys to the cluster of Restate's CLI, so that must pass too. Returns the result that decides. */
  private async checkTargets(
    loaded: LoadedConfig,
    given: Settings,
    options: CheckOptions,
  ): Promise<{ readonly report: Report; readonly settings: Settings }> {
    const { flags, prepared, policy, waitMs } = options
    const startedMs = performance.now()
    const { elsewhere, ...settings }: ChosenSettings =
      flags.from === undefined ? await withTargetFor(prepared.plan, given, { waits: waitMs !== null }) : given
    const report = await this.check(loaded, settings, options)
    if (elsewhere === undefined || !report.gate.passed) return { report, settings }
    const leftMs = Math.round((waitMs ?? 0) - (performance.now() - startedMs))
    const other = await this.check(loaded, elsewhere, {
      prepared: await prepareForGate(loaded, elsewhere),
      flags: { ...flags, record: false },
      // The Admin API alone cannot give results for the checks of nodes.
      policy: { ...policy, policy: { ...policy.policy, requiredChecks: [] } },
      waitMs: leftMs > 0 ? leftMs : null,
    })
    return other.gate.passed ? { report, settings } : { report: other, settings: elsewhere }
  }

  /** Checks the cluster or a snapshot. With `--wait`, repeats this until the gate passes. */
  private async check(
    loaded: LoadedConfig,
    settings: Settings,
    { flags, prepared, policy, waitMs }: CheckOptions,
  ): Promise<Report> {
    const waivers = await waiversOf(loaded, settings, prepared.plugins)
    using checking = startRun(flags, settings, { prepared, timeoutMs: waitMs ?? settings.timeoutMs })
    const { streams, signal, progress } = checking
    const history = flags.record ? await import('../../history/recorder.ts') : undefined
    const onNotPassed = (report: Report, hasChanged: boolean): void => {
      progress.done()
      if (hasChanged) process.stderr.write(`… gate not passed yet: ${printable(obstacleIn(report))}\n`)
    }
    const { report } = await checkCluster({
      settings,
      prepared,
      waivers,
      tool: this.tool,
      policy,
      open: checking.open,
      openRecorder: history && (() => history.openRecorder(settings, streams.stderr)),
      untilPassed: waitMs === null ? undefined : { attemptMs: settings.timeoutMs, onNotPassed },
      signal,
      progress,
    })
    return waitMs === null ? report : withInterruption(report, signal)
  }
}

interface CheckOptions {
  readonly flags: RunFlags & { readonly record: boolean }
  readonly prepared: Prepared
  readonly policy: GatePolicy
  readonly waitMs: number | null
}

/** The title of the finding that fails the gate, or else the first reason of the gate. */
const obstacleIn = ({ gate: { reasons }, findings }: Report): string => {
  const [reason] = reasons
  const finding = findings.find((one) => isCounted(one) && reason?.checks.includes(one.check))
  const isFailing = reason?.rule === 'fail-on' || reason?.rule === 'deployment-allowed'
  return (isFailing ? finding?.summary : undefined) ?? reason?.text ?? 'unknown reason'
}

/** If the user interrupts the wait, the command does not run, and the exit code shows the signal. */
const withInterruption = (report: Report, signal: AbortSignal): Report => {
  const exitCode = signalExitCode(abortCause(signal))
  return exitCode === null ? report : { ...report, gate: { ...report.gate, passed: false, exitCode } }
}

const run = async (
  command: readonly string[],
  streams: Streams,
  options: RunOptions = {},
): Promise<number> => {
  const { runCommand } = await import('../../running/run-command.ts')
  const ended = await runCommand(command, options)
  if (typeof ended === 'number') return ended
  const [file = ''] = command
  const error = new PreflightError('RP1018', `${file} could not be started: ${ended.reason}`, {
    target: file,
  })
  process.stderr.write(describeError(error, [], streams.stderr))
  return ended.exitCode
}
