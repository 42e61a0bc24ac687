import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import type { Cluster } from '@restate-preflight/cluster'
import type { Settings } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import type { MetadataDiffReport } from '@restate-preflight/engine'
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
import type { Operand } from './operands.ts'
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
    validatePlaces(args.before, args.after, flags.watch)
    using run = startRun(flags, withoutDefaultTimeout(settings, flags), { prepared: null })
    const options: DiffOptions = {
      keys: flags.key ?? [],
      redact: !flags['no-redact'],
      asJson: flags.watch && isJsonWatch(outputs),
      intervalMs,
      signal: run.signal,
    }
    if (args.before === undefined) return await watchStore(settings, options)

    const { connect } = await import('../../connect/connection.ts')
    const { diffExitCode } = await import('./diff.ts')
    const sides = await parseSides(args.before, args.after)
    const isOffline = sides.before.kind === 'file' && sides.after.kind === 'file'
    await using cluster = isOffline ? null : await connect(settings)
    if (flags.watch) return await watchDifferences(sides, cluster, options)

    const report = await compareSides(sides, cluster, options)
    const exitCode = exitCodeUnlessAborted(run.signal, diffExitCode(report))
    const { metadataDiffPretty } = await import('@restate-preflight/reporters')
    run.finish(report, { outputs, exitCode, pretty: metadataDiffPretty })
  }
}

interface DiffOptions {
  /** Empty for all keys. */
  readonly keys: readonly string[]
  readonly redact: boolean
  readonly asJson: boolean
  readonly intervalMs: number
  readonly signal: AbortSignal
}

interface Sides {
  readonly before: Operand
  readonly after: Operand
}

/** A single place is compared with the store. What is missing in a cache appears as removed, and what has changed since a snapshot as changed. */
const parseSides = async (firstPlace: string, secondPlace: string | undefined): Promise<Sides> => {
  const { parseOperand } = await import('./operands.ts')
  const first = parseOperand(firstPlace)
  if (secondPlace !== undefined) return { before: first, after: parseOperand(secondPlace) }
  const store: Operand = { kind: 'store' }
  return first.kind === 'cache' ? { before: store, after: first } : { before: first, after: store }
}

/** `cluster` is null if both sides are files. */
const compareSides = async (
  { before, after }: Sides,
  cluster: Cluster | null,
  { keys, redact, signal }: DiffOptions,
): Promise<MetadataDiffReport> => {
  const { diffReport } = await import('./diff.ts')
  const { readOperand } = await import('./operands.ts')
  const reader = cluster === null ? null : await cluster.discover({ signal })
  const read = (operand: Operand) => readOperand(operand, reader, keys, redact)
  // Versions in the store only increase, so the store must be read after the caches that it is compared with.
  if (before.kind === 'store') {
    const afterContents = await read(after)
    return diffReport(await read(before), afterContents, reader)
  }
  return diffReport(await read(before), await read(after), reader)
}

const watchDifferences = async (
  sides: Sides,
  cluster: Cluster | null,
  options: DiffOptions,
): Promise<void> => {
  const { asJson, intervalMs, signal } = options
  const { watch, watchLine } = await import('./watch.ts')
  const { differenceChanges } = await import('./watch-difference.ts')
  await watch({
    read: () => compareSides(sides, cluster, options),
    changes: differenceChanges,
    begin: ({ changes, keys }) =>
      process.stderr.write(`watching ${keys.length} keys, ${changes.length} differences now\n`),
    onChange: (change) => process.stdout.write(watchLine(new Date().toISOString(), change, asJson)),
    intervalMs,
    signal,
  })
  process.exitCode = finishWatch(signal)
}

const watchStore = async (settings: Settings, { keys, ...options }: DiffOptions): Promise<void> => {
  const { signal } = options
  const { connect } = await import('../../connect/connection.ts')
  const { readKeys } = await import('./read-keys.ts')
  const { watchContents } = await import('./watch-contents.ts')
  await using cluster = await connect(settings)
  await watchContents({
    ...options,
    read: async () => readKeys(await cluster.discover({ signal }), keys),
    isShown: () => true,
  })
  process.exitCode = finishWatch(signal)
}

/** @throws PreflightError RP1007 if there is nothing to compare. */
const validatePlaces = (before: string | undefined, after: string | undefined, watches: boolean): void => {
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
}
