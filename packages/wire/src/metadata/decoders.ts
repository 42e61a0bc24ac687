import type {
  Decoded,
  DecodeFailure,
  EpochMetadata,
  Logs,
  NodesConfiguration,
  PartitionTable,
  RuleBook,
} from '@restate-preflight/core/model'
import { canonical } from './canonical.ts'
import { formatFlexPath, record, shape, type Read } from './cursor.ts'
import { epochMetadata } from './epoch-metadata.ts'
import { type FlexPath, type FlexValue, isMap } from './flex-value.ts'
import { logs } from './logs.ts'
import { nodesConfiguration } from './nodes-configuration.ts'
import { openBilrost, openFlexbuffers, type Open, type OpenedValue } from './open-value.ts'
import { partitionTable } from './partition-table.ts'
import { ruleBook, ruleBookMessage } from './rule-book.ts'
import { u32 } from './scalars.ts'
import { openSchemaRegistry, type Unpack } from './schema-registry.ts'

/** A metadata value without the version that its source adds. */
export interface DecodedValue<T> {
  /** The codec byte; null for an empty value. */
  readonly codec: number | null
  /** Length of the value, including the codec byte. */
  readonly bytes: number
  readonly body: Decoded<T>
}

/** Decodes a metadata value. Never throws: invalid bytes return a failure. */
export type Decode<T> = (bytes: Uint8Array) => DecodedValue<T>

/** All that is kept of the schema registry, which contains credentials. */
export interface SchemaVersion {
  readonly version: number
}

/** A decoder for each kind of metadata value. */
export interface Decoders {
  /** Key `nodes_config`. */
  readonly nodesConfiguration: Decode<NodesConfiguration>
  /** Key `partition_table`. Ranges may overlap or leave gaps. */
  readonly partitionTable: Decode<PartitionTable>
  /** Key `bifrost_config`. */
  readonly logs: Decode<Logs>
  /** Keys `pp_epoch_…`. */
  readonly epochMetadata: Decode<EpochMetadata>
  /** Key `schema_registry`: its version, and the digest of its outline. The digest is empty for the format before Restate 1.5, which nodes convert. */
  readonly schemaVersion: Decode<SchemaVersion>
  /** Key `rule_book`. */
  readonly ruleBook: Decode<RuleBook>
}

/**
 * The decoders of all metadata values. `digest` returns the SHA-256 of a text as UTF-8 in hex. It is a parameter because this package
 * does not use any platform API. A value is refused if `fitsInMemory` is false for the bytes that it would take.
 * Without `unpack`, only the frame of a compressed `schema_registry` is checked.
 */
export const createDecoders = (options: {
  readonly digest: (canonical: string) => string
  readonly fitsInMemory?: (bytes: number) => boolean
  readonly unpack?: Unpack
}): Decoders => {
  const decoder =
    <T>(
      read: Read<T>,
      open: Open = openFlexbuffers,
      isComparable?: (tree: FlexValue) => boolean,
    ): Decode<T> =>
    (bytes) => ({
      codec: bytes[0] ?? null,
      bytes: bytes.length,
      body: decode(open(bytes, options.fitsInMemory), read, options.digest, isComparable),
    })
  return {
    nodesConfiguration: decoder(nodesConfiguration),
    partitionTable: decoder(partitionTable),
    logs: decoder(logs),
    epochMetadata: decoder(epochMetadata),
    schemaVersion: decoder(schemaVersion, openSchemaRegistry('outline', options.unpack), hasCurrentFormat),
    ruleBook: decoder(ruleBook, openBilrost(ruleBookMessage)),
  }
}

const decode = <T>(
  opened: OpenedValue,
  read: Read<T>,
  digest: (canonical: string) => string,
  isComparable: (tree: FlexValue) => boolean = () => true,
): Decoded<T> => {
  if (!opened.ok) return opened
  const shaped = shape(opened.tree, read)
  const located = ({
    path,
    reason,
  }: {
    readonly path: FlexPath
    readonly reason: string
  }): DecodeFailure => ({
    offset: opened.offsetOf(path),
    path: formatFlexPath(path, 'exact'),
    reason,
  })
  if (!shaped.ok) return { ok: false, failure: located(shaped) }
  const { knownFields, refusal, order } = shaped.notes
  return {
    ok: true,
    value: shaped.value,
    unknownFields: shaped.unknownFields,
    digest: isComparable(opened.tree) ? digest(canonical(opened.tree, knownFields)) : '',
    ...(refusal && { refusal: located(refusal) }),
    ...(order && { order }),
  }
}

const schemaVersion: Read<SchemaVersion> = (value, cursor) => {
  const read = record((fields) => ({ version: fields.required('version', u32) }))
  const typed = read(value, cursor)
  // The other fields are skipped on purpose, so they are not unknown.
  cursor.forgetUnknown()
  return typed
}

const hasCurrentFormat = (registry: FlexValue): boolean =>
  isMap(registry) && registry.get('deployments_v2') != null
