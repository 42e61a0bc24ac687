import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightError } from '@restate-preflight/core'
import { errorCodes, hourMs, shellWord } from '@restate-preflight/core/host'
import { formatNames } from '@restate-preflight/reporters/formats'
import { prepareForGate } from '../../plugins/prepare.ts'
import { splitAtDashes } from '../../flags/dashes.ts'
import { durationOf } from '../../flags/flag-values.ts'
import {
  acceptanceFlags,
  configFlags,
  connectionFlags,
  formatFlag,
  judgementFlags,
  outputFlags,
  recordFlags,
  releaseFlags,
} from '../../flags/flags.ts'
import { holdNotices } from '../../output/notices.ts'
import { parseOutputs } from '../../output/outputs.ts'
import { PreflightCommand } from '../../running/base-command.ts'
import { checkTargets, judgeSavedReport } from './decide.ts'
import { runNextCommand } from './next-command.ts'

export default class Gate extends PreflightCommand {
  static override summary = 'Run a command only if the cluster passes the gate.'
  static override description = `Checks the cluster as check does, and prints the report to stderr. If the check passes, gate runs the command, forwards signals to it, and exits with its exit code (127 if the command was not found, 126 if it is not executable, 128 + N if signal N ended it). Otherwise, the command does not run, and the exit code is that of check: 1 findings, 2 invalid usage, 3 inconclusive. Without --, gate only gives its result.`
  static override examples = [
    '<%= config.bin %> gate pre-deploy -s http://10.0.0.1:5122 -- ./deploy.sh',
    {
      description: 'Only give the result, as a separate step of a pipeline',
      command: '<%= config.bin %> gate pre-deploy',
    },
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
    ...releaseFlags,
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
    explain: Flags.boolean({
      description: 'show every rule of the gate, which one decided, and why each custom check blocks or not',
    }),
    from: Flags.string({
      description: 'check this saved snapshot instead of a cluster',
      helpValue: 'FILE',
      exclusive: ['address', 'namespace', 'record'],
    }),
    report: Flags.string({
      description: 'use this recent JSON report instead of checking; it must show the cluster that you name',
      helpValue: 'FILE',
      exclusive: ['from', 'waivers', 'record', 'single-address'],
    }),
  }

  override async run(): Promise<void> {
    const { own, command } = splitAtDashes(this.argv)
    const hasDashes = this.argv.includes('--')
    const { flags, argv } = await this.parse(Gate, own)
    // An unset variable after the dashes must not look like a deployment.
    if (hasDashes && command.length === 0 && !flags.explain)
      throw new PreflightError(
        'RP1007',
        `Missing command. Put it after --, for example: ${writeExample(argv)}`,
      )
    using notices = holdNotices(flags.problems)
    const loaded = await this.readConfig(flags)
    const settings = this.settingsFromArgs(loaded, flags, argv)
    const outputs = settings.output.length === 0 ? [] : parseOutputs(settings.output, formatNames)
    const prepared = await prepareForGate(loaded, settings).catch((error: unknown) => {
      throw hasDashes ? error : withDashesHint(error, argv)
    })
    const isFromFile = (flags.report ?? flags.from) !== undefined
    const rules = isFromFile ? { maxAgeMs: hourMs, ...settings.policy } : settings.policy
    const request = {
      loaded,
      flags,
      prepared,
      tool: this.tool,
      policy: { ...settings, policy: rules, waiversInForce: true },
    }
    const report =
      flags.report === undefined
        ? await checkTargets(settings, request, durationOf('wait', flags.wait, '5m'))
        : await judgeSavedReport(flags.report, settings, request)
    notices.printUnlessPassed(report.gate.passed)
    const { showResult } = await import('./show-result.ts')
    // The shell has already replaced variables in the arguments, which may be secrets.
    const [program] = command
    const mayGoOn = await showResult(outputs, report, { flags, plugins: prepared.plugins, program })
    if (mayGoOn) await runNextCommand(report, command, flags)
  }
}

/** Without the dashes, the words of a command are taken for checks. npm's wrappers for PowerShell can remove the dashes. */
const withDashesHint = (error: unknown, words: readonly unknown[]): unknown => {
  if (!PreflightError.is(error) || error.target === null || !words.includes(error.target)) return error
  // A misspelled profile is not a command.
  if (error.code === errorCodes.noSuchProfile) return error
  const example = writeExample(words.slice(0, words.indexOf(error.target)))
  const hint = `To run a command, put it after --, for example: ${example}`
  return new PreflightError(error.code, `${error.message}\n${hint}`, { target: error.target })
}

/** Keeps the profile or the checks, because a gate without them has other rules. */
const writeExample = (selected: readonly unknown[]): string =>
  ['gate', ...selected.map((word) => shellWord(String(word))), '--', './deploy.sh'].join(' ')
