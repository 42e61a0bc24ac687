import { type NameOf, nodeKey } from '@restate-preflight/core'
import { codecs, parseEpochKey } from '@restate-preflight/core/model'
import {
  type MetadataContent,
  type MetadataNode,
  type MetadataObject,
  changesOf,
  type MetadataChange,
  diffEpoch,
  diffLogs,
  diffNodes,
  diffPartitions,
} from '@restate-preflight/core/host'
import { diffPlain } from './diff-plain.ts'

/** The metadata of one source by key; null for a key that does not exist. Keys that were not read are missing. */
export type MetadataContents = ReadonlyMap<string, MetadataContent | null>

/** The nodes in nodes_config. */
export const nodesInContents = (contents: MetadataContents): readonly MetadataNode[] => {
  const object = contents.get('nodes_config')?.object
  return object?.kind === 'nodes-configuration'
    ? object.value.nodes.map(({ id, name, address }) => ({ key: nodeKey(id), name, address }))
    : []
}

/** The differences of all keys that were read from both sources. */
export const diffContents = (
  before: MetadataContents,
  after: MetadataContents,
  nameOf: NameOf,
): readonly MetadataChange[] =>
  [...after].flatMap(([key, content]) => {
    const earlier = before.get(key)
    return earlier === undefined ? [] : diffContent(key, earlier, content, nameOf)
  })

/** The differences between two states of a key, with its version first. */
export const diffContent = (
  key: string,
  before: MetadataContent | null,
  after: MetadataContent | null,
  nameOf: NameOf,
): readonly MetadataChange[] => {
  const subject = { kind: 'metadata-key', id: key } as const
  if (before === null || after === null) {
    return changesOf(key, subject, [['key', presence(before), presence(after)]])
  }
  if (isOneCompressedVersion(before, after)) {
    const isCompared = before.digest !== null && after.digest !== null
    return isCompared ? changesOf(key, subject, [['deployments', nameDigest(before), nameDigest(after)]]) : []
  }
  return [
    ...changesOf(key, subject, [
      ['version', text(before.version), text(after.version)],
      ['version inside', insideOf(before), insideOf(after)],
      ['codec', codecOf(before), codecOf(before.codec === after.codec ? before : after)],
      ['body', damageOf(before), damageOf(after)],
    ]),
    ...(before.object === null || after.object === null
      ? changesOf(key, subject, [['size', `${before.bytes} bytes`, `${after.bytes} bytes`]])
      : diffObjects(key, before.object, after.object, nameOf)),
  ]
}

/** The differences between two bodies, without their versions. */
export const diffObjects = (
  key: string,
  before: MetadataObject,
  after: MetadataObject,
  nameOf: NameOf,
): readonly MetadataChange[] => {
  if (before.kind === 'nodes-configuration' && after.kind === before.kind)
    return diffNodes(key, before.value, after.value)
  if (before.kind === 'partition-table' && after.kind === before.kind)
    return diffPartitions(key, before.value, after.value)
  if (before.kind === 'logs' && after.kind === before.kind)
    return diffLogs(key, before.value, after.value, nameOf)
  if (before.kind === 'epoch' && after.kind === before.kind)
    return diffEpoch(key, parseEpochKey(key) ?? key, before.value, after.value, nameOf)
  if (before.kind === 'plain' && after.kind === before.kind) return diffPlain(key, before, after)
  return changesOf(key, { kind: 'metadata-key', id: key }, [['kind', before.kind, after.kind]])
}

/** Each node encodes its copy itself, so copies of one version can differ in their codec and their compressed size. */
const isOneCompressedVersion = (before: MetadataContent, after: MetadataContent): boolean =>
  [before, after].some(({ codec }) => codec === codecs.zstdBilrost) &&
  [before, after].every(({ failure }) => failure === null) &&
  before.version === after.version &&
  before.bodyVersion === after.bodyVersion

const nameDigest = ({ digest }: MetadataContent): string => `content ${digest?.slice(0, 12)}`

const presence = (content: MetadataContent | null): string | null =>
  content === null ? null : `version ${text(content.version)}, ${content.bytes} bytes`

const text = (version: number | null): string => (version === null ? 'unknown' : String(version))

/** The version in the body is shown only if it differs from the version of the envelope. */
const insideOf = ({ version, bodyVersion }: MetadataContent): string =>
  bodyVersion === null || bodyVersion === version ? 'the same' : String(bodyVersion)

const codecOf = ({ codec, codecName }: MetadataContent): string =>
  codec === null ? 'none' : `${codec} (${codecName ?? 'unknown'})`

const damageOf = ({ failure }: MetadataContent): string =>
  failure === null ? 'readable' : `damaged at byte ${failure.offset}: ${failure.reason}`
