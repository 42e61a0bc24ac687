import {
  decodeMetadataValue,
  type Cluster,
  type MetadataReader,
  type MetadataRead,
  toRestatectlJson,
} from '@restate-preflight/cluster'
import { errorRecord, type ErrorRecord, PreflightError } from '@restate-preflight/core'
import { codecs, type DecodeFailure, type Json } from '@restate-preflight/core/model'
import {
  errorCodes,
  mayHoldSecrets,
  type MetadataAt,
  type MetadataSummary,
} from '@restate-preflight/core/host'
import { exitCodes, type MetadataGetReport, reportSchemaVersion } from '@restate-preflight/engine'
import { advised, nodeNamed } from './access.ts'
import { dumpLines } from './dump.ts'

export interface GetRequest {
  readonly key: string
  readonly at: MetadataAt
  /** The node to read through, as given by the user. */
  readonly node: string | undefined
  readonly redact: boolean
}

export interface GetResult {
  readonly reader: MetadataReader
  readonly read: MetadataRead
}

type PresentRead = Extract<MetadataRead, { status: 'present' }>

/** Reads one key through a given address or, if that is not enough, through a discovered node. */
export const readOne = async (
  cluster: Cluster,
  { key, at, node, redact }: GetRequest,
  signal: AbortSignal,
): Promise<GetResult> => {
  const secrets = redact ? 'hide' : 'keep'
  if (node === undefined && at !== 'leader') {
    const reader = await cluster.discover({ nearest: true, signal })
    const read = await reader.read({ key, at, node: null, patienceMs, secrets })
    if (read.status !== 'unread' || signal.aborted) return { reader, read }
  }
  const reader = await cluster.discover({ signal })
  const named = node === undefined ? null : (nodeNamed(reader, node)?.key ?? null)
  return { reader, read: await reader.read({ key, at, node: named, secrets }) }
}

/** If a node takes longer, it may be waiting for a leader. The read is then canceled, and other nodes are searched. */
const patienceMs = 1_500

/** The report of a read. */
export const getReport = ({ reader, read }: GetResult, { key, redact }: GetRequest): MetadataGetReport => {
  const nothing = {
    schemaVersion: reportSchemaVersion,
    reading: read.reading,
    summary: null,
    redacted: false,
    value: null,
    dump: [],
  }
  switch (read.status) {
    case 'unread':
      return { ...nothing, error: advised(read.error, reader) }
    case 'absent':
      return { ...nothing, error: absentKey(key) }
    case 'present': {
      const { content, raw } = read
      const hasBody = content.object !== null
      // Errors end up in logs, so this also holds with --no-redact.
      const isDumped = content.failure !== null && !mayHoldSecrets(key)
      return {
        ...nothing,
        summary: dropBody(content),
        redacted: hasBody && redact && mayHoldSecrets(key),
        value: hasBody ? selectBody(key, read) : null,
        dump: isDumped ? dumpLines(raw, dumpedBytes) : [],
        error: problemOf(read, reader),
      }
    }
  }
}

/**
 * The whole value for `restatectl metadata put`.
 * @throws PreflightError RP1007 if JSON cannot represent it.
 */
export const buildPutDocument = (key: string, raw: Uint8Array): string => {
  const json = toRestatectlJson(raw)
  if (json !== null) return `${json}\n`
  const problem =
    raw[0] === codecs.zstdBilrost
      ? 'is compressed (codec 8), and cannot be converted for restatectl'
      : 'contains data that restatectl cannot write'
  throw new PreflightError('RP1007', `${key} ${problem}. To save it, use -o raw=FILE.`)
}

const dumpedBytes = 256

/** A plain value is already decoded, which takes seconds for a large registry. */
const selectBody = (key: string, { content: { object }, raw }: PresentRead): Json => {
  if (object?.kind === 'plain') return object.value
  const { body } = decodeMetadataValue(key, raw)
  return body.ok ? body.json : null
}

/** A content without its body. */
export const dropBody = ({
  object: _,
  ...summary
}: MetadataSummary & { readonly object: unknown }): MetadataSummary => summary

/** The problem of a value that exists but cannot be used. */
const problemOf = ({ reading, content }: PresentRead, reader: MetadataReader): ErrorRecord | null => {
  const { failure, version } = content
  if (failure !== null) return undecodableKey(reading.key, failure)
  if (content.notUnpacked === 'too-large') return errorRecord('RP5010', { target: reading.key })
  // The schema registry is empty until something is deployed.
  if (reading.at !== 'cached' || version !== 0 || reading.key === 'schema_registry') return null
  return advised(
    errorRecord('RP4001', {
      target: reading.node?.key ?? null,
      message: 'the node has only a placeholder (version 0): it has not received cluster metadata yet',
    }),
    reader,
  )
}

/** The error for a key that does not exist. */
export const absentKey = (key: string): ErrorRecord =>
  errorRecord('RP4015', { target: key, message: `the metadata store has no key "${key}"` })

/** The error for a key whose value is damaged. */
export const undecodableKey = (key: string, { offset, path, reason }: DecodeFailure): ErrorRecord =>
  errorRecord('RP5001', {
    target: key,
    message: `${key} cannot be decoded`,
    layers: [`byte ${offset}`, path, reason],
  })

/** 0 the key exists and can be decoded, 1 it does not exist or cannot be decoded, 3 it could not be read. */
export const getExitCode = ({ error }: MetadataGetReport): number => {
  if (error === null) return exitCodes.passed
  return error.code === errorCodes.noSuchMetadataKey || error.code === errorCodes.metadataUndecodable
    ? exitCodes.failed
    : exitCodes.inconclusive
}
