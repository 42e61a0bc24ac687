import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { compare, exitCodes, type DiffReport } from '@restate-preflight/engine'
import { PreflightCommand } from '../../running/base-command.ts'
import { startRun } from '../../running/command-run.ts'
import { configFlags, connectionFlags, outputFlags } from '../../flags/flags.ts'
import { judgingOf } from '../../check/judging.ts'
import { exitCodeUnlessAborted } from '../metadata/metadata-flags.ts'
import { parseOutputs } from '../../output/outputs.ts'
import { prepare, loadRunWaivers } from '../../plugins/prepare.ts'

export default class Diff extends PreflightCommand {
  static override summary = 'Show what changed between two reports, snapshots or clusters.'
  static override description = `Each side is a report (check -o json=FILE), a snapshot, a capture or a live cluster: @ for the configured cluster, @ADDRESS for another one. Snapshots are checked with the current checks. Changes that Restate makes on its own, such as new log segments, are only counted: metadata diff lists them.

Exit codes: 0 compared, 1 differences found and --exit-code is set, 2 invalid usage or unreadable file, 3 a cluster did not answer, 130 interrupted.`
  static override examples = [
    {
      description: 'Show what changed since yesterday',
      command: '<%= config.bin %> diff yesterday.json.gz @http://10.0.0.1:5122',
    },
    '<%= config.bin %> diff before.json after.json',
    {
      description: 'Fail if anything has changed',
      command: '<%= config.bin %> diff monday.json @ --exit-code',
    },
  ]
  static override args = {
    before: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'a file, @ or @ADDRESS',
      name: 'BEFORE',
    }),
    after: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'a file, @ or @ADDRESS',
      name: 'AFTER',
    }),
  }
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    output: outputFlags.output,
    'no-color': outputFlags['no-color'],
    'exit-code': Flags.boolean({
      description: 'exit with code 1 if there are differences',
      helpGroup: 'OUTPUT',
    }),
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(Diff)
    const loaded = await this.readConfig(flags)
    const settings = this.settingsFrom(loaded, flags)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const prepared = await prepare(loaded, settings)
    const waivers = await loadRunWaivers(loaded, settings, prepared.plugins)
    const judging = judgingOf(settings, prepared, waivers, this.tool)
    using run = startRun(flags, settings, { prepared })
    const { signal, progress } = run
    const { readSide } = await import('./side.ts')
    const settingsOf = (address?: readonly string[]) =>
      address === undefined ? settings : this.settingsFrom(loaded, { ...flags, address: [...address] })
    const context = { settingsOf, judging, collectors: prepared.collectors, signal, progress }
    const before = await readSide(args.before, context)
    const after = await readSide(args.after, context)
    const report = compare(before, after)
    const silent = [before, after].some(
      ({ kind, report: { cluster } }) => kind === 'cluster' && cluster.lifecycle.state === 'no-contact',
    )
    const exitCode = exitCodeUnlessAborted(signal, exitCodeOf(report, silent, flags['exit-code']))
    const { diffPretty } = await import('@restate-preflight/reporters')
    run.finish(report, { outputs, exitCode, pretty: diffPretty })
  }
}

const exitCodeOf = ({ differences }: DiffReport, silent: boolean, wanted: boolean): number => {
  if (silent) return exitCodes.inconclusive
  return wanted && differences.length > 0 ? exitCodes.failed : exitCodes.passed
}
