import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightError } from '@restate-preflight/core'
import { PreflightCommand } from '../../running/base-command.ts'
import { startRun } from '../../running/command-run.ts'
import { repeatable } from '../../flags/flags.ts'
import {
  finishWatch,
  exitCodeUnlessAborted,
  parseInterval,
  metadataFlags,
  protectSecrets,
  withoutDefaultTimeout,
} from './metadata-flags.ts'
import { parseOutputs, isJsonWatch } from '../../output/outputs.ts'

export default class MetadataDiff extends PreflightCommand {
  static override summary = 'Compare the metadata in two places by node, partition and log.'
  static override description = `A place is "store", a node (ID, name or address; compares its cache), or a snapshot saved with check --save-snapshot. A single place is compared with the store. With --watch and no place, changes in the store are shown as they happen.

Exit codes: 0 no differences, 1 differences found, 3 some metadata could not be read.`
  static override examples = [
    { description: 'Show what is missing in the cache of N3', command: '<%= config.bin %> metadata diff N3' },
    '<%= config.bin %> metadata diff n1 n2 -s http://10.0.0.1:5122',
    '<%= config.bin %> metadata diff yesterday.json today.json',
    {
      description: 'Show changes as they happen',
      command: '<%= config.bin %> metadata diff --watch --timeout 1h',
    },
  ]
  static override args = {
    before: Args.string({
      ignoreStdin: true,
      description: 'store, a node or a saved snapshot',
      name: 'PLACE',
    }),
    after: Args.string({
      ignoreStdin: true,
      description: 'store, a node or a saved snapshot (default: store)',
      name: 'PLACE',
    }),
  }
  static override flags = {
    ...metadataFlags,
    key: Flags.string({
      ...repeatable,
      description: 'compare only this key; may be repeated',
      helpValue: 'KEY',
    }),
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(MetadataDiff)
    const settings = this.settingsFrom(await this.readConfig(flags), flags)
    const outputs = protectSecrets(parseOutputs(flags.output ?? [], ['pretty', 'json']), flags)
    const intervalMs = parseInterval(flags.interval)
    const keys = flags.key ?? []
    const redact = !flags['no-redact']
    const [first, second] = places(args.before, args.after, flags.watch)
    using run = startRun(flags, withoutDefaultTimeout(settings, flags), { prepared: null })
    const { signal } = run
    const asJson = flags.watch && isJsonWatch(outputs)
    const { connect } = await import('../../connect/connection.ts')
    const { parseOperand, readOperand } = await import('./operands.ts')
    if (first === undefined) {
      const { readKeys } = await import('./read-keys.ts')
      const { watchContents } = await import('./watch-contents.ts')
      await using cluster = await connect(settings)
      await watchContents({
        read: async () => readKeys(await cluster.discover({ signal }), keys),
        isShown: () => true,
        redact,
        asJson,
        intervalMs,
        signal,
      })
      process.exitCode = finishWatch(signal)
      return
    }
    const { diffExitCode, diffReport } = await import('./diff.ts')
    const operands = [parseOperand(first), parseOperand(second ?? 'store')] as const
    // What is missing in a cache appears as removed, and what has changed since a snapshot as changed.
    const isCache = second === undefined && operands[0].kind === 'cache'
    const [before, after] = isCache ? [operands[1], operands[0]] : operands
    const isOffline = operands.every(({ kind }) => kind === 'file')
    await using cluster = isOffline ? null : await connect(settings)
    const compare = async () => {
      const reader = cluster === null ? null : await cluster.discover({ signal })
      const read = (operand: typeof before) => readOperand(operand, reader, keys, redact)
      // Versions in the store only increase, so the store must be read after the caches that it is compared with.
      if (before.kind === 'store') {
        const late = await read(after)
        return diffReport(await read(before), late, reader)
      }
      return diffReport(await read(before), await read(after), reader)
    }
    if (flags.watch) {
      const { watch, watchLine } = await import('./watch.ts')
      const { differenceChanges } = await import('./watch-difference.ts')
      await watch({
        read: compare,
        changes: differenceChanges,
        begin: ({ changes, keys: compared }) =>
          process.stderr.write(`watching ${compared.length} keys, ${changes.length} differences now\n`),
        onChange: (change) => process.stdout.write(watchLine(new Date().toISOString(), change, asJson)),
        intervalMs,
        signal,
      })
      process.exitCode = finishWatch(signal)
      return
    }
    const report = await compare()
    const exitCode = exitCodeUnlessAborted(signal, diffExitCode(report))
    const { metadataDiffPretty } = await import('@restate-preflight/reporters')
    run.finish(report, { outputs, exitCode, pretty: metadataDiffPretty })
  }
}

/** @throws PreflightError RP1007 if there is nothing to compare. */
const places = (
  before: string | undefined,
  after: string | undefined,
  watches: boolean,
): readonly [string | undefined, string | undefined] => {
  if (before === undefined && !watches) {
    throw new PreflightError(
      'RP1007',
      'Missing place. Give one place to compare with the store, give two places, or add --watch.',
    )
  }
  if (before === 'store' && (after === undefined || after === 'store')) {
    throw new PreflightError(
      'RP1007',
      'The store cannot be compared with itself. To see how it changes, use --watch without a place.',
    )
  }
  return [before, after]
}
