import { PreflightCommand } from '../running/base-command.ts'
import { configFlags, recordFlags } from '../flags/flags.ts'
import { recordedClusterFlags } from '../history/flags.ts'
import { historySettings } from '../history/history-settings.ts'
import { isStdoutLost } from '../output/standard-streams.ts'

export default class HistoryExport extends PreflightCommand {
  static override summary = 'Print all recorded runs of a cluster as JSON lines.'
  static override description = `Each line contains a run with its numbers and its report, the earliest first. After 14 days, the report is null. If several clusters were recorded, use --cluster or --address.`
  static override examples = [
    '<%= config.bin %> history export > runs.jsonl',
    {
      description: 'List how many nodes were serving',
      command: '<%= config.bin %> history export | jq -r \'[.endedAt, .numbers["nodes-serving"]] | @tsv\'',
    },
  ]
  static override flags = {
    ...configFlags,
    ...recordedClusterFlags,
    history: recordFlags.history,
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(HistoryExport)
    const settings = historySettings(await this.readConfig(flags), flags)
    const { openRecorded, recordedCluster } = await import('../history/open-recorded.ts')
    await using history = await openRecorded(settings)
    for await (const line of history.export((await recordedCluster(history, settings)).id)) {
      // Waits for the reader, because all runs together may not fit into memory.
      await new Promise((resolve) => process.stdout.write(line, resolve))
      if (isStdoutLost()) return
    }
  }
}
