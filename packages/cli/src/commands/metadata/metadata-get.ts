import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightError } from '@restate-preflight/core'
import { cachedKeys, isCachedKey } from '@restate-preflight/core/helpers'
import { mayHoldSecrets, metadataPlaces } from '@restate-preflight/core/host'
import { parseEpochKey } from '@restate-preflight/core/model'
import { PreflightCommand } from '../../running/base-command.ts'
import { startRun } from '../../running/command-run.ts'
import { repeatable } from '../../flags/flags.ts'
import {
  finishWatch,
  fromFlag,
  exitCodeUnlessAborted,
  parseInterval,
  metadataFlags,
  protectSecrets,
  withoutDefaultTimeout,
} from './metadata-flags.ts'
import type { GetRequest } from './get.ts'
import { parseOutputs, writeOutput, isJsonWatch } from '../../output/outputs.ts'
import { readRecording } from '../../connect/source.ts'

export default class MetadataGet extends PreflightCommand {
  static override summary = 'Show a decoded key of the metadata store.'
  static override description = `Shows the version, size, codec and age of the key, the node that answered, and the value as JSON. 64-bit numbers that JSON cannot represent are decimal strings. It never writes to the store.

Exit codes: 0 the key exists and can be decoded, 1 the key does not exist or cannot be decoded, 2 invalid usage, 3 the key could not be read.`
  static override examples = [
    '<%= config.bin %> metadata get nodes_config -s http://10.0.0.1:5122',
    {
      description: 'Show the cached value of a node',
      command: '<%= config.bin %> metadata get partition_table --at cached --node N3',
    },
    {
      description: 'Save the value in the memory of a node for `restatectl metadata put`',
      command: '<%= config.bin %> metadata get bifrost_config --at cached -o restatectl=logs.json',
    },
    {
      description: 'Save the stored bytes',
      command: '<%= config.bin %> metadata get pp_epoch_0 -o raw=pp_epoch_0.bin',
    },
  ]
  static override args = {
    key: Args.string({
      ignoreStdin: true,
      required: true,
      description:
        'nodes_config, partition_table, bifrost_config, schema_registry, rule_book, pp_epoch_N, or any other',
    }),
  }
  static override flags = {
    ...metadataFlags,
    output: Flags.string({
      char: 'o',
      ...repeatable,
      description:
        'pretty (default), json, raw, hex or restatectl; add =FILE to write to a file; may be repeated',
      helpValue: 'FORMAT[=FILE]',
      helpGroup: 'OUTPUT',
    }),
    raw: Flags.boolean({ description: 'print the stored bytes, like -o raw', helpGroup: 'OUTPUT' }),
    hex: Flags.boolean({
      description: 'print an annotated hex dump, like -o hex',
      helpGroup: 'OUTPUT',
    }),
    at: Flags.option({
      options: metadataPlaces,
      default: 'linearizable' as const,
      description: 'read from the store, from the cache of a node, or from the metadata leader',
      helpValue: 'PLACE',
    })(),
    node: Flags.string({ description: 'read through this node: ID, name or address', helpValue: 'NODE' }),
    from: fromFlag,
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(MetadataGet)
    const settings = this.settingsFrom(await this.readConfig(flags), flags)
    const wanted = [...(flags.output ?? []), ...(flags.raw ? ['raw'] : []), ...(flags.hex ? ['hex'] : [])]
    const outputs = protectSecrets(
      parseOutputs(wanted, ['pretty', 'json', 'raw', 'hex', 'restatectl']),
      flags,
    )
    const { at, node } = flags
    const request: GetRequest = { key: args.key, at, node, redact: !flags['no-redact'] }
    validate(
      request,
      outputs.map(({ format }) => format),
      flags,
    )
    const intervalMs = parseInterval(flags.interval)
    using run = startRun(flags, withoutDefaultTimeout(settings, flags), { prepared: null })
    const { signal } = run
    const { connect } = await import('../../connect/connection.ts')
    const { buildPutDocument, getExitCode, getReport, readOne } = await import('./get.ts')
    const { json, metadataGetPretty } = await import('@restate-preflight/reporters')
    if (flags.from !== undefined) {
      const { getReportOf } = await import('./in-snapshot.ts')
      const saved = getReportOf(await readRecording(flags.from), args.key)
      return run.finish(saved, {
        outputs: protectSecrets(parseOutputs(wanted, ['pretty', 'json']), flags),
        exitCode: getExitCode(saved),
        pretty: metadataGetPretty,
      })
    }
    await using cluster = await connect(settings)
    if (flags.watch) {
      const { watchContents } = await import('./watch-contents.ts')
      await watchContents({
        read: async () => [(await readOne(cluster, request, signal)).read],
        isShown: () => true,
        redact: request.redact,
        asJson: isJsonWatch(outputs),
        intervalMs,
        signal,
      })
      process.exitCode = finishWatch(signal)
      return
    }
    const result = await readOne(cluster, request, signal)
    const found = getReport(result, request)
    // The value has no advice, and can be large.
    const report = { ...run.completed({ ...found, value: null }), value: found.value }
    process.exitCode = exitCodeUnlessAborted(signal, getExitCode(report))
    const { dumpLines } = await import('./dump.ts')
    const { width, color } = run.streams.stdout
    const raw = result.read.status === 'present' ? result.read.raw : null
    for (const { format, file, mode } of outputs) {
      const pretty = (): string => metadataGetPretty(report, { width, color: color && file === null })
      if (format === 'json') writeOutput(json(report), file, mode)
      else if (format === 'pretty') writeOutput(pretty(), file, mode)
      else if (format === 'restatectl' && raw !== null && report.error === null)
        writeOutput(buildPutDocument(args.key, raw), file, mode)
      // There is no value to print. The reason is written to stderr, so that it does not end up in a pipe.
      else if (raw === null || format === 'restatectl') process.stderr.write(pretty())
      else writeOutput(format === 'raw' ? raw : `${dumpLines(raw).join('\n')}\n`, file, mode)
    }
  }
}

const validate = (
  { key, at, node, redact }: GetRequest,
  formats: readonly string[],
  { watch, from }: { readonly watch: boolean; readonly from: string | undefined },
): void => {
  const showsBytes = formats.some((format) => format !== 'pretty' && format !== 'json')
  if (formats.includes('restatectl') && !isCachedKey(key) && parseEpochKey(key) === null) {
    throw new PreflightError(
      'RP1007',
      `The restatectl format is only for ${cachedKeys.join(', ')} and pp_epoch_N. For ${key}, use json or raw.`,
    )
  }
  if (from !== undefined && (showsBytes || at !== 'linearizable' || node !== undefined)) {
    throw new PreflightError(
      'RP1007',
      '--at, --node and the raw, hex and restatectl formats need a live cluster. Remove them, or remove --from.',
    )
  }
  if (at === 'cached' && !isCachedKey(key)) {
    throw new PreflightError('RP1007', `Nodes do not expose a cached copy of ${key}. Read it from the store.`)
  }
  if (showsBytes && redact && mayHoldSecrets(key)) {
    throw new PreflightError(
      'RP1007',
      `The bytes of ${key} may contain secrets and cannot be redacted. To show them anyway, add --no-redact.`,
    )
  }
  if (showsBytes && watch) {
    throw new PreflightError(
      'RP1007',
      '--watch cannot be combined with the raw, hex and restatectl formats. Use pretty or json.',
    )
  }
}
