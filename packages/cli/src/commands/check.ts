import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import type { InferredFlags } from '@oclif/core/interfaces'
import type { LoadedConfig } from '@restate-preflight/config'
import { allClustersFormatNames, formatNames } from '@restate-preflight/reporters/formats'
import { PreflightCommand } from '../running/base-command.ts'
import { checkTarget } from '../check/check-target.ts'
import { type HeldNotices, holdNotices } from '../output/notices.ts'
import { startRun } from '../running/command-run.ts'
import {
  acceptanceFlags,
  allFlag,
  configFlags,
  connectionFlags,
  formatFlag,
  judgementFlags,
  outputFlags,
  recordFlags,
  releaseFlags,
} from '../flags/flags.ts'
import { chooseTarget } from '../connect/with-nodes.ts'
import { outputsForAll, parseOutputs, writeOutput } from '../output/outputs.ts'
import { prepareForCheck, loadRunWaivers } from '../plugins/prepare.ts'
import { sharePlans } from '../plugins/shared-plans.ts'
import { readRecording } from '../connect/source.ts'

export default class Check extends PreflightCommand {
  static override summary = 'Check or audit a cluster, and grade it.'
  static override description = `Reads the state of all nodes, runs the selected checks, re-checks their findings and prints a report. It never writes to a cluster.

Exit codes: 0 passed, 1 failed because of findings, 2 invalid usage or configuration, 3 inconclusive (a required check could not run), 130 interrupted. With --all, the first of 130, 1, 3 and 0 that applies to a cluster.`
  static override examples = [
    {
      description: 'Check a cluster through any of its nodes',
      command: '<%= config.bin %> check -s http://10.0.0.1:5122',
    },
    {
      description: 'Check before a deployment and save a JSON report',
      command: '<%= config.bin %> check pre-deploy -o pretty -o json=report.json',
    },
    {
      description: 'Check all clusters in the configuration',
      command: '<%= config.bin %> check --all',
    },
    {
      description: 'Run only the checks of the metadata store',
      command: '<%= config.bin %> check tag:metadata',
    },
    {
      description: 'Check a saved snapshot offline',
      command: '<%= config.bin %> check --from snapshot.json',
    },
    {
      description: 'Record the run for the history',
      command: '<%= config.bin %> check --record',
    },
    {
      description: 'Compare with a snapshot from yesterday, and save a new one',
      command: '<%= config.bin %> check --since yesterday.json --save-snapshot today.json',
    },
  ]
  static override strict = false
  static override args = {
    what: Args.string({
      ignoreStdin: true,
      description:
        'a profile (default, pre-deploy, maintenance, audit), or checks selected by ID, glob, plugin or tag:NAME',
      name: 'PROFILE|CHECK…',
    }),
  }
  static override flags = {
    ...configFlags,
    all: allFlag(['from', 'since', 'save-snapshot']),
    ...connectionFlags,
    ...judgementFlags,
    ...releaseFlags,
    ...acceptanceFlags,
    ...outputFlags,
    ...recordFlags,
    output: formatFlag(formatNames),
    from: Flags.string({
      description: 'check this saved snapshot instead of a cluster',
      helpValue: 'FILE',
      exclusive: ['address', 'namespace', 'record'],
    }),
    since: Flags.string({
      description: 'compare with this earlier snapshot, for example to detect lost metadata',
      helpValue: 'FILE',
    }),
    'save-snapshot': Flags.string({
      description: 'save a snapshot to this file, for check --from',
      helpValue: 'FILE',
    }),
  }

  override async run(): Promise<void> {
    const { flags, argv } = await this.parse(Check)
    using notices = holdNotices(flags.problems)
    const loaded = await this.readConfig(flags)
    if (flags.all) return await this.checkAll(loaded, flags, argv, notices)
    const requested = this.settingsFromArgs(loaded, flags, argv)
    const outputs = parseOutputs(requested.output, formatNames)
    const prepared = await prepareForCheck(loaded, requested)
    const settings = flags.from === undefined ? await chooseTarget(prepared.plan, requested) : requested
    const earlierSnapshot = flags.since === undefined ? undefined : await readRecording(flags.since)
    const { report, recording: snapshot } = await checkTarget(settings, {
      loaded,
      flags,
      prepared,
      tool: this.tool,
      earlier: earlierSnapshot,
    })
    notices.printUnlessPassed(report.gate.passed)
    const { publishReport, printResultIfOnlyFiles } = await import('../reports/write-formats.ts')
    const writeErrors = await publishReport(outputs, report, { flags, plugins: prepared.plugins })
    await printResultIfOnlyFiles(outputs, report, { flags, failures: writeErrors })
    // Last, because an error must not prevent the reports.
    const file = flags['save-snapshot']
    if (file === undefined) return
    const { verifyReadable } = await import('../saved/read-saved-file.ts')
    writeOutput(verifyReadable(`${JSON.stringify(snapshot)}\n`, file), file)
  }

  private async checkAll(
    loaded: LoadedConfig,
    flags: InferredFlags<typeof Check.flags>,
    args: readonly unknown[],
    notices: HeldNotices,
  ): Promise<void> {
    const { checkAll, configuredClusters } = await import('../check/all-clusters.ts')
    const settingsOf = (listedCluster?: string) =>
      this.settingsFromArgs(loaded, { ...flags, listedCluster }, args)
    const settings = this.settingsFromArgs(loaded, flags, args)
    const outputs = outputsForAll(parseOutputs(settings.output, formatNames), allClustersFormatNames)
    const prepareCluster = sharePlans(loaded, (clusterSettings) => prepareForCheck(loaded, clusterSettings))
    const clusters = []
    for (const clusterSettings of configuredClusters(loaded).map(settingsOf))
      clusters.push({ settings: clusterSettings, prepared: await prepareCluster(clusterSettings) })
    const waivers = await loadRunWaivers(loaded, settings, clusters[0]?.prepared.plugins ?? [])
    using run = startRun(flags, settings, { prepared: null, settingsOf })
    const { streams, signal, progress } = run
    const history = flags.record ? await import('../history/recorder.ts') : undefined
    const report = await checkAll({
      clusters,
      waivers,
      tool: this.tool,
      signal,
      progress,
      openRecorder: history && ((settings) => history.openRecorder(settings, streams.stderr)),
    })
    progress.done()
    notices.printUnlessPassed(report.exitCode === 0)
    process.exitCode = report.exitCode
    const { printWriteErrors, printResultIfOnlyFiles, writeAllClusters } =
      await import('../reports/write-formats.ts')
    const completed = run.completed(report)
    const writeErrors = await writeAllClusters(outputs, completed, { flags, stdout: streams.stdout })
    await printResultIfOnlyFiles(outputs, completed, { flags, failures: writeErrors })
    printWriteErrors(writeErrors, streams.stderr)
  }
}
