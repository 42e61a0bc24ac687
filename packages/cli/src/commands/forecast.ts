import { PreflightCommand } from '../running/base-command.ts'
import { configFlags, outputFlags, recordFlags } from '../flags/flags.ts'
import { recordedClusterFlags } from '../history/flags.ts'
import { withConfiguredName, historySettings } from '../history/history-settings.ts'
import { parseOutputs, writeReport } from '../output/outputs.ts'
import { standardStreams } from '../output/streams.ts'

export default class Forecast extends PreflightCommand {
  static override summary = 'Show when a cluster reaches its limits, from recorded runs.'
  static override description = `Extrapolates the growth of metadata values, memory pools, disks and logs in the last 14 days, and shows when certificates expire. Record runs with check --record, or check audit --record for disks and memory, at least once a day for six days. If several clusters were recorded, use --cluster or --address.`
  static override examples = [
    '<%= config.bin %> forecast',
    '<%= config.bin %> forecast --cluster shop -o json',
  ]
  static override flags = {
    ...configFlags,
    ...recordedClusterFlags,
    history: recordFlags.history,
    output: outputFlags.output,
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(Forecast)
    const settings = historySettings(await this.readConfig(flags), flags)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const { recordedForecasts } = await import('../history/open-recorded.ts')
    const report = await recordedForecasts(settings)
    const { forecastPretty } = await import('@restate-preflight/reporters')
    writeReport(outputs, standardStreams(flags['no-color']).stdout, report, (shown, style) =>
      forecastPretty(withConfiguredName(shown, settings), style),
    )
  }
}
