import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightCommand } from '../running/base-command.ts'
import { configFlags, formatFlag, outputFlags, recordFlags } from '../flags/flags.ts'
import { recordedClusterFlags } from '../history/flags.ts'
import { withConfiguredName, historySettings } from '../history/history-settings.ts'
import { lastFlag, parseLastFlag } from '../flags/last-flag.ts'
import { parseOutputs, writeOutput } from '../output/outputs.ts'
import { standardStreams } from '../output/streams.ts'

export default class Trend extends PreflightCommand {
  static override summary = 'Show a recorded number of a cluster over time.'
  static override description = `Shows a sparkline for each node, for the longest logs, for the services with the most waiting calls, or for the cluster, with sudden changes. Record runs with check --record. Without a METRIC, it lists all metrics. If several clusters were recorded, use --cluster or --address. All times are in UTC.`
  static override examples = [
    '<%= config.bin %> trend grade --last 30d',
    '<%= config.bin %> trend metadata-size',
    {
      description: 'Draw the memory usage of a node in the last month',
      command: '<%= config.bin %> trend memory-pool-usage --node n2 --last 30d -o svg=memory.svg',
    },
  ]
  static override args = {
    metric: Args.string({
      ignoreStdin: true,
      description: 'the number to show, for example restarts',
      name: 'METRIC',
    }),
  }
  static override flags = {
    ...configFlags,
    ...recordedClusterFlags,
    history: recordFlags.history,
    node: Flags.string({ description: 'name or ID of a node (default: all nodes)', helpValue: 'NODE' }),
    service: Flags.string({
      description: 'name of a service (default: the ten with the highest values)',
      helpValue: 'NAME',
    }),
    last: lastFlag,
    output: formatFlag(['pretty', 'json', 'svg']),
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(Trend)
    if (args.metric === undefined) return this.log(await listMetrics())
    // Here, the flag selects calls, and names no release.
    const { service: _, ...settable } = flags
    const settings = historySettings(await this.readConfig(settable), settable)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json', 'svg'])
    const { recordedTrend } = await import('../history/open-recorded.ts')
    const query = {
      metric: args.metric,
      node: flags.node ?? null,
      service: flags.service ?? null,
      from: parseLastFlag(flags.last),
    }
    const report = await recordedTrend(settings, query)
    const { json, trendPretty, trendSvg } = await import('@restate-preflight/reporters')
    const { width, color } = standardStreams(flags['no-color']).stdout
    const named = withConfiguredName(report, settings)
    const texts = {
      pretty: (file: string | null) => trendPretty(named, { width, color: color && file === null }),
      json: () => json(report),
      svg: () => trendSvg(named),
    }
    for (const { format, file } of outputs) writeOutput(texts[format](file), file)
  }
}

const listMetrics = async (): Promise<string> => {
  const { metrics } = await import('@restate-preflight/history')
  const width = Math.max(...metrics.map(({ id }) => id.length))
  const groups = [...Map.groupBy(metrics, ({ per }) => per)].map(([per, own]) =>
    [
      per === 'cluster' ? 'For the cluster:' : `For each ${per}:`,
      ...own.map(({ id, title }) => `  ${id.padEnd(width)}  ${title}`),
    ].join('\n'),
  )
  return [...groups, 'To show one of them: restate-preflight trend grade'].join('\n\n')
}
