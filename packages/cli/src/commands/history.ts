import { PreflightCommand } from '../base-command.ts'
import { lastFlag, startOf } from '../last-flag.ts'
import { configFlags, connectionFlags, outputFlags, recordFlags } from '../flags.ts'
import { parseOutputs, writeReport } from '../outputs.ts'
import { standardStreams } from '../streams.ts'

export default class History extends PreflightCommand {
  static override summary = 'Show what has happened to a cluster, from recorded runs.'
  static override description = `Shows outages, restarts, updates and findings since the given time, and the last runs. Record runs with check --record. If several clusters were recorded, use --cluster or --address. All times are in UTC.`
  static override examples = [
    '<%= config.bin %> history',
    { description: 'Show the last month', command: '<%= config.bin %> history --cluster shop --last 30d' },
  ]
  static override flags = {
    ...configFlags,
    address: connectionFlags.address,
    history: recordFlags.history,
    last: lastFlag,
    output: outputFlags.output,
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(History)
    const settings = this.settingsFrom(await this.readConfig(flags), flags)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const from = startOf(flags.last)
    const { recordedHistory } = await import('../history/open-recorded.ts')
    const report = await recordedHistory(settings, from)
    const { historyPretty } = await import('@restate-preflight/reporters')
    writeReport(outputs, standardStreams(flags['no-color']).stdout, report, historyPretty)
  }
}
