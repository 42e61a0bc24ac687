import * as Args from '@oclif/core/args'
import { counted } from '@restate-preflight/core'
import { PreflightCommand } from '../running/base-command.ts'
import { warnAboutDamage } from '../history/damage.ts'
import { showProgress } from '../output/progress.ts'
import { standardStreams } from '../output/streams.ts'

export default class HistoryCopy extends PreflightCommand {
  static override summary = 'Copy a history into another one, for example a file into PostgreSQL.'
  static override description = `Adds all runs, events and alerts, and keeps what TO already has. You can repeat it, and copy several histories into one.`
  static override examples = [
    '<%= config.bin %> history copy history.db postgres://preflight@db.example.com/preflight',
  ]
  static override args = {
    from: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'a file or a postgres:// URL',
      name: 'FROM',
    }),
    to: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'a file or a postgres:// URL; the history is created if it does not exist',
      name: 'TO',
    }),
  }

  override async run(): Promise<void> {
    const { args } = await this.parse(HistoryCopy)
    const { copyHistory, historyName } = await import('@restate-preflight/history')
    using progress = showProgress(standardStreams().stderr)
    let clusters = 0
    for await (const { name, added, known } of copyHistory(args.from, args.to, {
      onDamage: warnAboutDamage,
      onProgress: (cluster, done, all) => progress.counting(`copying the runs of ${cluster}`, done, all),
    })) {
      progress.done()
      clusters++
      this.log(`${name}: ${counted(added, 'run')} copied${known === 0 ? '' : `, ${known} already there`}`)
    }
    this.log(`Copied ${counted(clusters, 'cluster')} to ${historyName(args.to)}.`)
  }
}
