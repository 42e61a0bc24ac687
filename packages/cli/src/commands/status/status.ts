import * as Flags from '@oclif/core/flags'
import {
  abortCause,
  type AllClustersStatus,
  statusExitCode,
  type StatusReport,
} from '@restate-preflight/engine'
import { configuredClusters } from '../../check/all-clusters.ts'
import { PreflightCommand } from '../../running/base-command.ts'
import { startRun } from '../../running/command-run.ts'
import { durationOf } from '../../flags/flag-values.ts'
import { allFlag, configFlags, connectionFlags, outputFlags, recordFlags } from '../../flags/flags.ts'
import { finishWatch } from '../metadata/metadata-flags.ts'
import { parseOutputs, isJsonWatch } from '../../output/outputs.ts'
import { withDefaultTimeouts } from '../../connect/default-timeouts.ts'
import { prepareStatus } from './checks.ts'
import { openAll, openOne, type StatusTarget } from './open.ts'
import { sharePlans } from '../../plugins/shared-plans.ts'
import { standardStreams, type StreamTraits } from '../../output/streams.ts'
import { withLocalNode } from '../../connect/with-nodes.ts'

/** Watching ends with Ctrl-C. The timeout is the longest that Node.js supports, 24 days. A node that hangs must not delay it for long. */
const watchDefaults = { timeoutMs: 2 ** 31 - 1, rpcTimeoutMs: 3_000 } as const
/** Metrics are large. */
const intervals = { usual: 2_000, withMetrics: 15_000 } as const

export default class Status extends PreflightCommand {
  static override summary = 'Show the state of the cluster and its nodes, and what to do next.'
  static override description =
    'Also lists the findings on which check would fail, without waiting to confirm them.\n\nExit codes: 0 a node answered, whatever its state, 3 no node answered. With --all, 3 if no node of one of the clusters answered.'
  static override examples = [
    '<%= config.bin %> status -s http://10.0.0.1:5122',
    '<%= config.bin %> status --all --watch',
  ]
  static override flags = {
    ...configFlags,
    all: allFlag(['from']),
    ...connectionFlags,
    ...outputFlags,
    history: recordFlags.history,
    metadata: Flags.boolean({
      description:
        'also show the members of the metadata store, and their storage; reads the metrics of every node twice, 2 s apart',
    }),
    watch: Flags.boolean({
      description:
        'keep running until --timeout or Ctrl-C, and refresh in place; without a terminal, print each change on one line',
    }),
    interval: Flags.string({
      description: 'how often --watch reads the state (default: 2s; 15s with --metadata)',
      helpValue: 'TIME',
    }),
    from: Flags.string({
      description: 'show the state in this saved snapshot instead of a cluster',
      helpValue: 'FILE',
      exclusive: ['watch'],
    }),
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(Status)
    const loaded = await this.readConfig(flags)
    const settingsOf = (listedCluster?: string) => {
      const settings = this.settingsFrom(loaded, { ...flags, listedCluster })
      return flags.watch ? withDefaultTimeouts(settings, watchDefaults) : settings
    }
    const settings = flags.from === undefined ? await withLocalNode(settingsOf()) : settingsOf()
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const intervalMs =
      durationOf('interval', flags.interval, '2s') ?? intervals[flags.metadata ? 'withMetrics' : 'usual']
    const { stderr } = standardStreams(flags['no-color'])
    const prepareChecks = sharePlans(loaded, (own) => prepareStatus(loaded, own, stderr))
    const targets: StatusTarget[] = []
    for (const own of flags.all ? configuredClusters(loaded).map(settingsOf) : [settings])
      targets.push({ settings: own, ...(await prepareChecks(own)) })
    using run = startRun(flags, settings, { prepared: null, isSilent: flags.watch, settingsOf })
    const { streams, signal, progress } = run
    const context = { tool: this.tool, withStore: flags.metadata, signal, progress }
    await using clusters = flags.all
      ? await openAll(targets, context)
      : await openOne({ settings, ...(await prepareChecks(settings)) }, flags.from, context)
    const { allStatusPretty, statusPretty } = await import('@restate-preflight/reporters')
    const pretty = (status: StatusReport | AllClustersStatus, style: StreamTraits) => {
      const options = {
        ...style,
        verbose: flags.verbose,
        problemsOnly: flags.problems,
      }
      return 'reports' in status ? allStatusPretty(status, options) : statusPretty(status, options)
    }
    if (flags.watch) {
      const { printChanges, showInPlace } = await import('./watch.ts')
      const watched = { read: () => clusters.read(), intervalMs, signal }
      const asJson = isJsonWatch(outputs)
      await (streams.stdout.isTerminal && !asJson
        ? // The width may change.
          showInPlace(watched, (status) =>
            pretty(run.completed(status), standardStreams(flags['no-color']).stdout),
          )
        : printChanges(watched, asJson))
      process.exitCode = finishWatch(signal)
      return
    }
    const status = await clusters.read()
    const exitCode = statusExitCode('reports' in status ? status.reports : [status], abortCause(signal))
    run.finish(status, { outputs, exitCode, pretty })
  }
}
