import * as Args from '@oclif/core/args'
import { exitCodes } from '@restate-preflight/engine'
import { PreflightCommand } from '../running/base-command.ts'
import { configFlags, formatFlag, outputFlags, recordFlags } from '../flags/flags.ts'
import { recordedClusterFlags } from '../history/flags.ts'
import { historySettings } from '../history/history-settings.ts'
import { parseOutputs, writeOutput } from '../output/outputs.ts'
import { standardStreams } from '../output/streams.ts'

const formats = ['pretty', 'markdown', 'json'] as const

export default class HistoryDiff extends PreflightCommand {
  static override summary = 'Show what has changed in a time, or between two recorded runs.'
  static override description = `Shows the grade then and now, outages, releases, upgrades, the nodes that came, went or restarted, and the findings that began or ended. With a time, it sums up the runs of all profiles since then, and shows when none was recorded.\n\nExit codes: 0 the summary is shown, 3 no run was recorded in that time.`
  static override examples = [
    { description: 'Sum up the last week', command: '<%= config.bin %> history diff 7d' },
    '<%= config.bin %> history diff 7d -o markdown=week.md',
    '<%= config.bin %> history diff 4f1c09a2 b07d5e11',
  ]
  static override args = {
    before: Args.string({
      ignoreStdin: true,
      required: true,
      description:
        'a time such as 7d or 2026-12-24T18:00Z; with AFTER, the ID of the earlier run, or its beginning',
      name: 'BEFORE',
    }),
    after: Args.string({
      ignoreStdin: true,
      description: 'ID of the later run, or its beginning',
      name: 'AFTER',
    }),
  }
  static override flags = {
    ...configFlags,
    ...recordedClusterFlags,
    history: recordFlags.history,
    output: formatFlag(formats),
    verbose: outputFlags.verbose,
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(HistoryDiff)
    const settings = historySettings(await this.readConfig(flags), flags)
    const outputs = parseOutputs(flags.output ?? [], formats)
    const { recordedDiff } = await import('../history/open-recorded.ts')
    const report = await recordedDiff(settings, args.before, args.after)
    const { diffMarkdown, diffPretty, json } = await import('@restate-preflight/reporters')
    const { width, color } = standardStreams(flags['no-color']).stdout
    const isBrief = args.after === undefined && !flags.verbose
    const texts = {
      pretty: (file: string | null) => diffPretty(report, { isBrief, width, color: color && file === null }),
      markdown: () => diffMarkdown(report, { isBrief }),
      json: () => json(report),
    }
    for (const { format, file } of outputs) writeOutput(texts[format](file), file)
    if (report.period?.isWatched === false) process.exitCode = exitCodes.inconclusive
  }
}
