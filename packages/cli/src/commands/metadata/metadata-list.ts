import { exitCodes } from '@restate-preflight/engine'
import { PreflightCommand } from '../../running/base-command.ts'
import { withDefaultNode } from '../../connect/with-nodes.ts'
import { startRun } from '../../running/command-run.ts'
import {
  finishWatch,
  fromFlag,
  exitCodeUnlessAborted,
  parseInterval,
  metadataFlags,
  protectSecrets,
  withoutDefaultTimeout,
} from './metadata-flags.ts'
import { parseOutputs, isJsonWatch } from '../../output/outputs.ts'

export default class MetadataList extends PreflightCommand {
  static override summary = 'List the keys of the metadata store with their version, size and codec.'
  static override description = `The metadata store cannot list its keys. The epoch keys are derived from the partition table, so keys that belong to no partition are not shown. Every key is read in full with a linearizable read.

Exit codes: 0 all keys were read and decoded, 1 a key cannot be decoded, 3 a key could not be read.`
  static override examples = [
    '<%= config.bin %> metadata list -s http://10.0.0.1:5122',
    {
      description: 'Show version changes as they happen',
      command: '<%= config.bin %> metadata list --watch --timeout 10m',
    },
  ]
  static override flags = { ...metadataFlags, from: fromFlag }

  override async run(): Promise<void> {
    const { flags } = await this.parse(MetadataList)
    const given = this.settingsFrom(await this.readConfig(flags), flags)
    const settings = flags.from === undefined ? withDefaultNode(given) : given
    const outputs = protectSecrets(parseOutputs(flags.output ?? [], ['pretty', 'json']), flags)
    const intervalMs = parseInterval(flags.interval)
    using run = startRun(flags, withoutDefaultTimeout(settings, flags), { prepared: null })
    const { signal } = run
    if (flags.watch) {
      const { connect } = await import('../../connect/connection.ts')
      const { readKeys } = await import('./read-keys.ts')
      const { watchContents } = await import('./watch-contents.ts')
      await using cluster = await connect(settings)
      await watchContents({
        read: async () => readKeys(await cluster.discover({ signal }), []),
        isShown: ({ subject }) => subject.kind === 'metadata-key',
        redact: !flags['no-redact'],
        asJson: isJsonWatch(outputs),
        intervalMs,
        signal,
      })
      process.exitCode = finishWatch(signal)
      return
    }
    const { listReportOf, readForList } = await import('./in-snapshot.ts')
    await using source = await run.open()
    const snapshot = await readForList(source, signal)
    const report = listReportOf(snapshot)
    const damaged = report.keys.some(({ summary }) => summary?.failure != null)
    const unread = report.keys.some(({ error }) => error !== null)
    const exitCode = exitCodeUnlessAborted(
      signal,
      damaged ? exitCodes.failed : unread ? exitCodes.inconclusive : exitCodes.passed,
    )
    const { metadataListPretty } = await import('@restate-preflight/reporters')
    run.finish(report, { outputs, exitCode, pretty: metadataListPretty, snapshot })
  }
}
