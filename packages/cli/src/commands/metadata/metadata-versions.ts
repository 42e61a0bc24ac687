import { exitCodes } from '@restate-preflight/engine'
import { wellKnownKeys } from '@restate-preflight/core/host'
import * as Args from '@oclif/core/args'
import { PreflightCommand } from '../../running/base-command.ts'
import { startRun } from '../../running/command-run.ts'
import {
  finishWatch,
  exitCodeUnlessAborted,
  parseInterval,
  metadataFlags,
  withoutDefaultTimeout,
} from './metadata-flags.ts'
import { parseOutputs, isJsonWatch } from '../../output/outputs.ts'

export default class MetadataVersions extends PreflightCommand {
  static override summary = 'Compare the metadata versions of the store and all node caches.'
  static override description = `Shows the version of each key in the cache of every node, the version in the store as read through every node, and the Raft state of each metadata server. A cache may be behind for a moment, so differences do not change the exit code.

Exit codes: 0 the store was read through at least one node, 3 it could not be read.`
  static override examples = [
    '<%= config.bin %> metadata versions -s http://10.0.0.1:5122',
    '<%= config.bin %> metadata versions nodes_config pp_epoch_0 --watch',
  ]
  static override strict = false
  static override args = {
    keys: Args.string({
      ignoreStdin: true,
      description: 'show only these keys, including pp_epoch_N',
      name: 'KEY…',
    }),
  }
  static override flags = metadataFlags

  override async run(): Promise<void> {
    const { flags, argv } = await this.parse(MetadataVersions)
    const settings = this.settingsFrom(await this.readConfig(flags), flags)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const intervalMs = parseInterval(flags.interval)
    const keys = argv.length === 0 ? wellKnownKeys : argv.map(String)
    using run = startRun(flags, withoutDefaultTimeout(settings, flags), { prepared: null })
    const { signal } = run
    const { connect } = await import('../../connect/connection.ts')
    const { versionsReport } = await import('./versions.ts')
    await using cluster = await connect(settings)
    const compare = async () =>
      versionsReport(await cluster.discover({ signal }), keys, new Date().toISOString())
    if (flags.watch) {
      const asJson = isJsonWatch(outputs)
      const { watch, watchLine } = await import('./watch.ts')
      const { versionChanges } = await import('./watch-versions.ts')
      await watch({
        read: compare,
        changes: versionChanges,
        begin: ({ nodes }) => process.stderr.write(`watching ${keys.length} keys on ${nodes.length} nodes\n`),
        onChange: (change) => process.stdout.write(watchLine(new Date().toISOString(), change, asJson)),
        intervalMs,
        signal,
      })
      process.exitCode = finishWatch(signal)
      return
    }
    const report = await compare()
    const exitCode = exitCodeUnlessAborted(
      signal,
      report.error === null ? exitCodes.passed : exitCodes.inconclusive,
    )
    const { metadataVersionsPretty } = await import('@restate-preflight/reporters')
    run.finish(report, { outputs, exitCode, pretty: metadataVersionsPretty })
  }
}
