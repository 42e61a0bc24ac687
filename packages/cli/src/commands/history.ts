import * as Flags from '@oclif/core/flags'
import { readInstant } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { PreflightCommand } from '../running/base-command.ts'
import { lastFlag, parseLastFlag } from '../flags/last-flag.ts'
import { configFlags, outputFlags, recordFlags } from '../flags/flags.ts'
import { recordedClusterFlags } from '../history/flags.ts'
import { withConfiguredName, historySettings } from '../history/history-settings.ts'
import { parseOutputs, writeReport } from '../output/outputs.ts'
import { standardStreams } from '../output/streams.ts'

export default class History extends PreflightCommand {
  static override summary = 'Show what has happened to a cluster, from recorded runs.'
  static override description = `Shows outages, restarts, updates, findings and changes of the metadata since the given time, and the last runs. Each event has the ID of its run, for history show. Record runs with check --record. If several clusters were recorded, use --cluster or --address. All times are in UTC.`
  static override examples = [
    '<%= config.bin %> history',
    { description: 'Show the last month', command: '<%= config.bin %> history --cluster shop --last 30d' },
  ]
  static override flags = {
    ...configFlags,
    ...recordedClusterFlags,
    history: recordFlags.history,
    last: lastFlag,
    metadata: Flags.boolean({
      description: 'list only the changes of the metadata, with the old and the new value',
    }),
    before: Flags.string({
      description: 'list only events and runs before this time, for example 2026-12-24T18:00Z',
      helpValue: 'TIME',
    }),
    limit: Flags.integer({
      description: 'how many events and runs to list (default: 100 events and 10 runs)',
      helpValue: 'NUMBER',
      min: 1,
      max: 10_000,
    }),
    output: outputFlags.output,
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(History)
    const settings = historySettings(await this.readConfig(flags), flags)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const from = parseLastFlag(flags.last)
    const page = { before: timeOf(flags.before), limit: flags.limit, onlyMetadata: flags.metadata }
    const { recordedHistory } = await import('../history/open-recorded.ts')
    const report = await recordedHistory(settings, from, page)
    const { historyPretty, metadataHistoryPretty } = await import('@restate-preflight/reporters')
    const pretty = flags.metadata ? metadataHistoryPretty : historyPretty
    writeReport(outputs, standardStreams(flags['no-color']).stdout, report, (shown, style) =>
      pretty(withConfiguredName(shown, settings), style),
    )
  }
}

const timeOf = (text: string | undefined): number | undefined => {
  if (text === undefined) return undefined
  const time = readInstant(text)
  if (!time.ok) throw new PreflightError('RP1007', `Invalid time for --before: ${time.reason}.`)
  // `readInstant` takes a day as its end.
  return Date.parse(/^\s*[\d-]+\s*$/.test(text) ? text.trim() : time.value)
}
