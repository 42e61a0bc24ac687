import { isCachedKey } from '@restate-preflight/core/helpers'
import { codecs, type Json, parseEpochKey } from '@restate-preflight/core/model'
import {
  bodyVersionOf,
  type MetadataContent,
  mayHoldSecrets,
  type MetadataObject,
  modifiedAtOf,
} from '@restate-preflight/core/host'
import { codecName, decodeMetadataValue, type DecodedValue, toCachedValue } from '@restate-preflight/wire'
import { digestOf } from '../transport/fact-of-reply.ts'
import { decoders } from '../collect/decoding.ts'
import { fitsInMemory } from '../memory.ts'

/**
 * Decodes the value of a key. `version` is the version of the envelope in the store; undefined for a cache, which has no envelope. A
 * value without a typed decoder becomes a plain tree. Its credentials are hidden unless `secrets` is `keep`.
 */
export const contentOf = (
  key: string,
  bytes: Uint8Array,
  version: number | undefined,
  secrets: Secrets = 'hide',
): MetadataContent => {
  if (key === 'schema_registry' && bytes[0] === codecs.zstdBilrost) return summarizeRegistry(bytes, version)
  const { codec, body } = decode(key, bytes, secrets)
  const bodyVersion = body.ok ? bodyVersionOf(body.value) : null
  const content: MetadataContent = {
    version: version ?? bodyVersion,
    bodyVersion,
    bytes: bytes.length,
    codec,
    codecName: codec === null ? null : codecName(codec),
    modifiedAt: body.ok ? modifiedAtOf(body.value) : null,
    unknownFields: body.ok ? body.unknownFields : [],
    digest: body.ok && body.digest !== '' ? body.digest : null,
    failure: body.ok ? null : body.failure,
    object: body.ok ? body.value : null,
  }
  if (!body.ok && body.notUnpacked !== undefined)
    return { ...content, bodyVersion: content.version, failure: null, notUnpacked: body.notUnpacked }
  return key === 'schema_registry'
    ? { ...content, digest: summarizeRegistry(bytes, version).digest }
    : content
}

/** Whether the credentials in a plain value are hidden. */
export type Secrets = 'hide' | 'keep'

/** Without an object, but with the digest that the checks compare. Nothing more is decoded of a compressed registry. */
const summarizeRegistry = (bytes: Uint8Array, version: number | undefined): MetadataContent => {
  const value = toCachedValue(bytes, decoders.schemaVersion)
  return {
    ...digestOf({ ...value, version: version ?? value.version }),
    codecName: value.codec === null ? null : codecName(value.codec),
    modifiedAt: null,
    object: null,
  }
}

const decode = (key: string, bytes: Uint8Array, secrets: Secrets): DecodedValue<MetadataObject> => {
  switch (isCachedKey(key) ? key : parseEpochKey(key) !== null ? 'epoch' : 'plain') {
    case 'nodes_config':
      return named(decoders.nodesConfiguration(bytes), (value) => ({ kind: 'nodes-configuration', value }))
    case 'partition_table':
      return named(decoders.partitionTable(bytes), (value) => ({ kind: 'partition-table', value }))
    case 'bifrost_config':
      return named(decoders.logs(bytes), (value) => ({ kind: 'logs', value }))
    case 'epoch':
      return named(decoders.epochMetadata(bytes), (value) => ({ kind: 'epoch', value }))
    case 'schema_registry':
    case 'plain':
      return plain(key, bytes, secrets)
  }
}

const named = <T>(
  { codec, bytes, body }: DecodedValue<T>,
  object: (value: T) => MetadataObject,
): DecodedValue<MetadataObject> => ({
  codec,
  bytes,
  body: body.ok ? { ...body, value: object(body.value) } : body,
})

/** No digest, because there is nothing to compare it with. */
const plain = (key: string, bytes: Uint8Array, secrets: Secrets): DecodedValue<MetadataObject> => {
  const { codec, body } = decodeMetadataValue(key, bytes, { secrets, fitsInMemory })
  if (!body.ok) return { codec, bytes: bytes.length, body }
  let whole: Json | undefined
  const reveal = (): Json => (whole ??= decodeWhole(key, bytes))
  const value: MetadataObject = {
    kind: 'plain',
    value: body.json,
    ...(secrets === 'hide' && mayHoldSecrets(key) && { reveal }),
  }
  return { codec, bytes: bytes.length, body: { ok: true, value, unknownFields: [], digest: '' } }
}

const decodeWhole = (key: string, bytes: Uint8Array): Json => {
  const { body } = decodeMetadataValue(key, bytes, { secrets: 'keep' })
  return body.ok ? body.json : null
}
