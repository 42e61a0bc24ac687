import * as Args from '@oclif/core/args'
import { PreflightCommand } from '../running/base-command.ts'
import { configFlags, outputFlags, recordFlags } from '../flags/flags.ts'
import { parseOutputs, writeReport } from '../output/outputs.ts'
import { standardStreams } from '../output/streams.ts'

export default class HistoryShow extends PreflightCommand {
  static override summary = 'Show the report of a recorded run.'
  static override description = 'Reports are kept for 14 days.'
  static override examples = ['<%= config.bin %> history show 4f1c09a2']
  static override args = {
    run: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'ID of the run, or its beginning',
      name: 'RUN',
    }),
  }
  static override flags = {
    config: configFlags.config,
    history: recordFlags.history,
    ...outputFlags,
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(HistoryShow)
    const settings = this.settingsFrom(await this.readConfig(flags), { history: flags.history })
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const { openRecorded, recordedReport } = await import('../history/open-recorded.ts')
    await using history = await openRecorded(settings)
    const report = await recordedReport(history, args.run)
    const { pretty } = await import('@restate-preflight/reporters')
    writeReport(outputs, standardStreams(flags['no-color']).stdout, report, (_, style) =>
      pretty(report, { ...style, verbose: flags.verbose, problemsOnly: flags.problems }),
    )
  }
}
