import type { NameOf } from '@restate-preflight/core'
import { impossibleChanges, type MetadataChange, subjectText } from '@restate-preflight/core/host'
import { isMetadataMember } from '@restate-preflight/core/model'
import { type Change, type ChangeKind, listChanges } from './change.ts'
import { findReleases } from './metadata/stored-releases.ts'
import { diffContents, type MetadataContents } from './metadata/diff.ts'

/** The changes of all keys that both sides have read. */
export const compareMetadata = (
  before: MetadataContents,
  after: MetadataContents,
  nameOf: NameOf,
): readonly Change[] => {
  const edited = new Set(listEdits(before, after).map(identify))
  const releases = findReleases(before, after)
  const changes = diffContents(before, after, nameOf).flatMap((change): Change | [] => {
    const { key, subject, what, before: old, after: now } = change
    const isVersion = what === 'registered by version'
    // An older node leaves the versions out of its copy.
    if (isVersion && (old === 'unknown' || now === 'unknown')) return []
    const kind = classify(change)
    return {
      ...(releases.get(what) ?? {
        kind: kind === 'routine' && edited.has(identify(change)) ? 'metadata' : kind,
        area: subject.kind,
        id: subject.id,
        subject: subjectText(subject, nameOf),
        what: isVersion ? 'Restate' : what,
        before: old,
        after: now,
      }),
      key,
    }
  })
  const [oldVoters, voters] = [before, after].map((contents) => listVoters(contents, nameOf))
  if (oldVoters === undefined || voters === undefined) return changes
  const about = {
    kind: 'metadata',
    area: 'cluster',
    id: 'cluster',
    subject: 'cluster',
    key: 'nodes_config',
  } as const
  return [...changes, ...listChanges(about, [['voters', oldVoters, voters]])]
}

/** Operators only set the policies of a partition. Of the rule book, a snapshot has only the version. */
const classify = ({ key, subject, what, before, after }: MetadataChange): ChangeKind => {
  if (subject.kind === 'log') return 'routine'
  if (subject.kind === 'partition') return what.endsWith(' policy') ? 'metadata' : 'routine'
  if (subject.kind === 'metadata-key') {
    const isWrite = what === 'version' || (what === 'key' && before === null)
    return what === 'size' || what === 'codec' || (isWrite && key !== 'rule_book') ? 'routine' : 'metadata'
  }
  if (subject.kind === 'cluster') return what === 'name' || what === 'fingerprint' ? 'cluster' : 'metadata'
  if (what === 'generation') return Number(after) > Number(before) ? 'restart' : 'metadata'
  if (what === 'registered by version') return 'version'
  // The list of voters shows its effect.
  if (what === 'metadata server state') return 'routine'
  return what.startsWith('node') ? 'node' : 'metadata'
}

/** A lower version can come from the cache of a node while the store does not answer. */
const listEdits = (from: MetadataContents, to: MetadataContents): readonly MetadataChange[] =>
  [...to].flatMap(([key, after]) => {
    const before = from.get(key)
    if (before?.object == null || after?.object == null) return []
    return (after.bodyVersion ?? 0) > (before.bodyVersion ?? 0)
      ? impossibleChanges(key, before.object, after.object)
      : []
  })

const identify = ({ key, subject, what }: MetadataChange): string => `${key} ${subject.id} ${what}`

/** Null if there are none; undefined if nodes_config was not read. */
const listVoters = (contents: MetadataContents, nameOf: NameOf): string | null | undefined => {
  const object = contents.get('nodes_config')?.object
  if (object?.kind !== 'nodes-configuration') return undefined
  const ids = object.value.nodes.filter(isMetadataMember).map(({ id }) => id)
  return (
    ids
      .toSorted((a, b) => a - b)
      .map(nameOf)
      .join(', ') || null
  )
}
