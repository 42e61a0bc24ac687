import type { EarlierSnapshot, MetadataEdit, TypedMetadata } from '../facts/earlier-run-facts.ts'
import { facts } from '../facts/facts.ts'
import { epochKey } from '../model/index.ts'
import { type Recording, type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import type { NameOf } from '../words/node-names.ts'
import type { MetadataChange } from './diff/change.ts'
import { impossibleChanges } from './diff/impossible-changes.ts'

/** Each edit keeps a whole value, so only the first edit of a key and this many recent ones are kept. */
const maxLaterEdits = 3

/**
 * The edits up to a snapshot that are not undone. Each run hands them on to the next one, so a good value is only stored while the metadata
 * store lacks it. `earlier` has the last values that were read.
 */
export const editsUntil = (
  snapshot: Recording,
  earlier: Recording,
  { fingerprint }: EarlierSnapshot,
): readonly MetadataEdit[] => {
  if (isRedacted(snapshot) || isRedacted(earlier)) return []
  const known = valueOf(earlier, facts.earlierSnapshot)?.edits ?? []
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  if (configuration === undefined) return known
  if (configuration.clusterFingerprint !== fingerprint) return []
  const before = valuesByKey(earlier)
  const byKey = Map.groupBy(known, ({ key }) => key)
  for (const [key, now] of valuesByKey(snapshot)) {
    const edits = byKey.get(key) ?? []
    const undone = edits.findIndex((edit) => changesOfEdit(edit, now).length === 0)
    const good = before.get(key)
    // The repair is an edit too, but not a new problem.
    if (undone >= 0) byKey.set(key, edits.slice(0, undone))
    else if (
      good !== undefined &&
      !isUnchanged(key, earlier, snapshot) &&
      impossibleChanges(key, good, now).length > 0
    ) {
      const all = [...edits, { key, version: now.value.version, good }]
      byKey.set(key, [...all.slice(0, 1), ...all.slice(1).slice(-maxLaterEdits)])
    }
  }
  return [...byKey.values()].flat()
}

/** What is left of an edit in the current value. The versions after the edit cannot explain it, so they do not count. */
export const changesOfEdit = (
  { key, version, good }: MetadataEdit,
  now: TypedMetadata,
  nameOf?: NameOf,
): readonly MetadataChange[] =>
  impossibleChanges(
    key,
    good,
    now.kind === 'nodes-configuration' ? { ...now, value: { ...now.value, version } } : now,
    nameOf,
  )

/** Its names differ from those in any other snapshot. */
const isRedacted = ({ capture }: Recording): boolean => capture !== undefined && capture.redaction !== 'off'

const isUnchanged = (key: string, earlier: Snapshot, snapshot: Snapshot): boolean => {
  const digest = valueOf(snapshot, facts.stored, key)?.digest
  return digest != null && digest === valueOf(earlier, facts.stored, key)?.digest
}

const valuesByKey = (snapshot: Snapshot): ReadonlyMap<string, TypedMetadata> => {
  const values = new Map<string, TypedMetadata>()
  for (const value of valuesOf(snapshot, facts.nodesConfiguration).values())
    values.set('nodes_config', { kind: 'nodes-configuration', value })
  for (const value of valuesOf(snapshot, facts.partitionTable).values())
    values.set('partition_table', { kind: 'partition-table', value })
  for (const value of valuesOf(snapshot, facts.logs).values())
    values.set('bifrost_config', { kind: 'logs', value })
  for (const [partition, value] of valuesOf(snapshot, facts.epoch))
    if (value !== null) values.set(epochKey(Number(partition)), { kind: 'epoch', value })
  return values
}
