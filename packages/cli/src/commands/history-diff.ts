import * as Args from '@oclif/core/args'
import { secondOf } from '@restate-preflight/core/host'
import { type ComparedRun, compare, type Report } from '@restate-preflight/engine'
import { PreflightCommand } from '../running/base-command.ts'
import { configFlags, outputFlags, recordFlags } from '../flags/flags.ts'
import { parseOutputs, writeReport } from '../output/outputs.ts'
import { standardStreams } from '../output/streams.ts'

export default class HistoryDiff extends PreflightCommand {
  static override summary = 'Show what changed between two recorded runs.'
  static override examples = ['<%= config.bin %> history diff 4f1c09a2 b07d5e11']
  static override args = {
    before: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'ID of the earlier run, or its beginning',
      name: 'BEFORE',
    }),
    after: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'ID of the later run, or its beginning',
      name: 'AFTER',
    }),
  }
  static override flags = {
    config: configFlags.config,
    history: recordFlags.history,
    output: outputFlags.output,
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(HistoryDiff)
    const settings = this.settingsFrom(await this.readConfig(flags), { history: flags.history })
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const { openRecorded, recordedReport } = await import('../history/open-recorded.ts')
    await using history = await openRecorded(settings)
    const report = compare(
      sideOf(await recordedReport(history, args.before)),
      sideOf(await recordedReport(history, args.after)),
    )
    const { diffPretty } = await import('@restate-preflight/reporters')
    writeReport(outputs, standardStreams(flags['no-color']).stdout, report, diffPretty)
  }
}

const sideOf = (report: Report): ComparedRun => ({
  name: `run ${report.run.id.slice(0, 8)} (${secondOf(report.run.endedAt)})`,
  kind: 'report',
  report,
  contents: null,
})
