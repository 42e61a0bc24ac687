import type {
  EarlierMetadata,
  EarlierSnapshot,
  MetadataEdit,
  TypedMetadata,
  Witnesses,
} from '../facts/earlier-run-facts.ts'
import { facts } from '../facts/facts.ts'
import { epochKey, metadataKeys, parseEpochKey } from '../model/index.ts'
import { type Recording, type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import type { MetadataChange } from '../model/change.ts'
import type { NameOf } from '../words/words.ts'
import { impossibleChanges } from './diff/impossible-changes.ts'
import { listPossibleWitnesses, witnessesAt, witnessesOf } from './witnesses.ts'

/** Each edit keeps a whole value, so only the first edit of a key and this many recent ones are kept. */
const maxLaterEdits = 3

/**
 * The edits up to a snapshot that are not undone. Each run hands them on to the next one, so a good value is only stored while the metadata
 * store lacks it. `earlier` has the last values that were read.
 */
export const editsUntil = (
  snapshot: Recording,
  earlier: Recording,
  { fingerprint, metadata }: EarlierSnapshot,
): readonly MetadataEdit[] => {
  if (isRedacted(snapshot) || isRedacted(earlier)) return []
  const known = (valueOf(earlier, facts.earlierSnapshot)?.edits ?? []).map((edit) =>
    withWitnesses(edit, snapshot, earlier),
  )
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  if (configuration === undefined) return known
  if (configuration.clusterFingerprint !== fingerprint) return []
  const before = valuesByKey(earlier)
  const byKey = Map.groupBy(known, ({ key }) => key)
  const witnesses = witnessesByKey(metadata)
  const noticed = listPossibleWitnesses(snapshot)
  for (const [key, now] of valuesByKey(snapshot)) {
    const edits = byKey.get(key) ?? []
    const good = before.get(key)
    const isUnchanged = good?.value.version === now.value.version && hasSameDigest(key, earlier, snapshot)
    if (good !== undefined && !isUnchanged)
      edits.push({ key, version: now.value.version, good, witnesses: witnesses.get(key), noticed })
    const open = withoutUndone(edits, now)
    byKey.set(key, [...open.slice(0, 1), ...open.slice(1).slice(-maxLaterEdits)])
  }
  return [...byKey.values()].flat()
}

/** What is left of an edit in the current value. */
export const changesOfEdit = (
  edit: MetadataEdit,
  now: TypedMetadata,
  nameOf?: NameOf,
): readonly MetadataChange[] => {
  const { key, good, undone = [] } = edit
  const repaired = new Set(undone.flatMap((other) => changesSince({ ...other, key }, good)).map(fieldOf))
  return changesSince(edit, now, nameOf).filter((change) => !repaired.has(fieldOf(change)))
}

/** The processes that last ran with the highest version of each key. */
export const witnessesByKey = (metadata: EarlierMetadata | undefined): ReadonlyMap<string, Witnesses> =>
  new Map(metadata?.sightings?.flatMap(({ keys, witnesses }) => keys.map((key) => [key, witnesses])))

/** Whether edits of a key are looked for. Only the versions of other keys are compared. */
export const isComparedKey = (key: string): boolean =>
  metadataKeys.some((one) => one === key) || parseEpochKey(key) !== null

/** An edit that an older version has recorded gets the first processes that are known. It lasts until they have all ended. */
const withWitnesses = (edit: MetadataEdit, snapshot: Snapshot, earlier: Snapshot): MetadataEdit => {
  let { witnesses } = edit
  if (!witnesses?.processes.length) witnesses = { ...witnessesOf(earlier), areAssumed: true }
  if (witnesses.processes.length === 0) witnesses = { ...witnessesOf(snapshot), areAssumed: true }
  const noticed = edit.noticed?.processes.length ? edit.noticed : listPossibleWitnesses(earlier)
  return { ...edit, witnesses: witnessesAt(witnesses, snapshot), noticed: witnessesAt(noticed, snapshot) }
}

/** A repair is a change that Restate never makes, too. It is excused in later edits, but only in the fields that it has repaired. */
const withoutUndone = (edits: readonly MetadataEdit[], now: TypedMetadata): readonly MetadataEdit[] => {
  const open: MetadataEdit[] = []
  const repaired: Pick<MetadataEdit, 'version' | 'good'>[] = []
  for (const given of edits) {
    const undone = [...(given.undone ?? []), ...repaired]
    const edit = undone.length === 0 ? given : { ...given, undone }
    if (changesOfEdit(edit, now).length > 0) open.push(edit)
    else repaired.push({ version: edit.version, good: edit.good })
  }
  return open
}

/** The versions after the edit cannot explain it, so they do not count. */
const changesSince = (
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

const fieldOf = ({ subject, what }: MetadataChange): string => `${subject.id} ${what}`

/** Its names differ from those in any other snapshot. */
const isRedacted = ({ capture }: Recording): boolean => capture !== undefined && capture.redaction !== 'off'

const hasSameDigest = (key: string, earlier: Snapshot, snapshot: Snapshot): boolean => {
  const digest = valueOf(snapshot, facts.stored, key)?.digest
  return digest != null && digest === valueOf(earlier, facts.stored, key)?.digest
}

/** The decoded values of the keys that are compared. */
export const valuesByKey = (snapshot: Snapshot): ReadonlyMap<string, TypedMetadata> => {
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
