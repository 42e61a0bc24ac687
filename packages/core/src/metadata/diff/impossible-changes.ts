/**
 * The changes that Restate never makes itself, however many of its own changes lie between two values. In doubt, a change is possible.
 * @packageDocumentation
 */

import {
  type Log,
  type Logs,
  type NodesConfiguration,
  parseEpochKey,
  type PartitionTable,
  type RegisteredNode,
  type Segment,
} from '../../model/index.ts'
import type { NameOf } from '../../words/words.ts'
import type { MetadataObject } from '../content.ts'
import type { MetadataChange } from '../../model/change.ts'
import { diffEpoch } from './diff-epoch.ts'
import { diffLogs } from './diff-logs.ts'
import { diffNodes } from './diff-nodes.ts'
import { diffPartitions } from './diff-partitions.ts'

/** The part of the difference between two values of a key that only an edit or a restore explains. */
export const impossibleChanges = (
  key: string,
  before: MetadataObject,
  after: MetadataObject,
  nameOf: NameOf = String,
): readonly MetadataChange[] => {
  if (before.kind === 'logs' && after.kind === before.kind)
    return inLogs(key, before.value, after.value, nameOf)
  if (before.kind === 'nodes-configuration' && after.kind === before.kind)
    return inNodes(key, before.value, after.value)
  if (before.kind === 'partition-table' && after.kind === before.kind)
    return inTable(key, before.value, after.value)
  if (before.kind !== 'epoch' || after.kind !== before.kind) return []
  if (BigInt(after.value.epoch) >= BigInt(before.value.epoch)) return []
  const partition = parseEpochKey(key) ?? key
  return diffEpoch(key, partition, before.value, { ...before.value, epoch: after.value.epoch }, nameOf)
}

/** Compares only the segments that have to be in both values. Logs are never removed (`crates/types/src/logs/builder.rs`). */
const inLogs = (key: string, before: Logs, after: Logs, nameOf: NameOf): readonly MetadataChange[] => {
  const chains = new Map(after.logs.map(({ id, chain }) => [id, chain]))
  const only = (...logs: readonly Log[]): Logs => ({ ...before, logs })
  return before.logs.filter(isSoundLog).flatMap((log) => {
    const chain = chains.get(log.id)
    if (chain === undefined) return diffLogs(key, only(log), only(), nameOf)
    const lasting = log.chain.filter((segment) => !mayBeGone(segment, log.chain, chain))
    const indexes = new Set(lasting.map(({ index }) => index))
    const found = chain.filter((segment) => !isSealMarker(segment) && indexes.has(segment.index))
    return diffLogs(key, only({ ...log, chain: lasting }), only({ ...log, chain: found }), nameOf)
  })
}

/** A seal marker holds no records. Trimming drops the first segments. The last segment is replaced at its LSN if it is empty. */
const mayBeGone = (segment: Segment, before: readonly Segment[], after: readonly Segment[]): boolean => {
  if (isSealMarker(segment)) return true
  // A marker has the index of the segment that it seals.
  const isLater = (other: Segment): boolean =>
    other.index > segment.index || (other.index === segment.index && isSealMarker(other))
  const [first] = after
  if (first !== undefined && isLater(first) && BigInt(first.baseLsn) > BigInt(segment.baseLsn)) return true
  return (
    segment === before.at(-1) && after.some((other) => other.baseLsn === segment.baseLsn && isLater(other))
  )
}

const isSealMarker = ({ loglet }: Segment): boolean => loglet.kind === 'sealed'

/** A change to a log that was already damaged may be its repair. */
const isSoundLog = ({ id, chain }: Log): boolean =>
  chain.every(({ index, baseLsn, loglet }, position) => {
    const previous = chain[position - 1]
    if (loglet.kind === 'unreadable' || BigInt(baseLsn) <= BigInt(previous?.baseLsn ?? 0)) return false
    if (loglet.kind === 'replicated' && BigInt(loglet.logletId) !== (BigInt(id) << 32n) + BigInt(index))
      return false
    return loglet.kind === 'sealed' || index > (previous?.index ?? -1)
  })

/**
 * A removed node leaves a tombstone. With `force-node-id`, a new node can then take its ID, with any name and from generation 1
 * (`crates/node/src/init.rs`). That takes a version for the removal and one for each start, so it is ruled out if too few versions have passed.
 */
const inNodes = (
  key: string,
  before: NodesConfiguration,
  after: NodesConfiguration,
): readonly MetadataChange[] => {
  const earlier = new Map(before.nodes.map((node) => [node.id, node]))
  const later = new Map(after.nodes.map((node) => [node.id, node]))
  const countStarts = ({ id, currentGeneration }: RegisteredNode): number =>
    currentGeneration.generation - (earlier.get(id)?.currentGeneration.generation ?? 0)
  const allStarts = after.nodes.reduce((sum, node) => sum + Math.max(countStarts(node), 0), 0)
  const spareVersions = after.version - before.version - allStarts
  const hadSoundNames = before.nodes.every(({ id, name }) => before.nameLookup[name] === id)
  // The earlier nodes with only the impossible changes applied.
  const nodes = before.nodes.flatMap((old) => {
    const node = later.get(old.id)
    if (node === undefined) return after.tombstones.includes(old.id) ? old : []
    const starts = countStarts(node)
    const mayBeNew = spareVersions + Math.max(starts, 0) > node.currentGeneration.generation
    if (mayBeNew) return old
    return {
      ...old,
      name: hadSoundNames ? node.name : old.name,
      currentGeneration: starts < 0 ? node.currentGeneration : old.currentGeneration,
    }
  })
  return diffNodes(key, before, { ...before, clusterName: after.clusterName, nodes })
}

/** Partitions are only created in an empty table. Servers drop the name of the database when they write it. */
const inTable = (key: string, before: PartitionTable, after: PartitionTable): readonly MetadataChange[] => {
  if (!isSoundTable(before.partitions.toSorted((a, b) => a.id - b.id))) return []
  const comparedPart = ({ partitions }: PartitionTable): PartitionTable => ({
    ...before,
    partitions: partitions.map(({ database: _dropped, ...partition }) => partition),
  })
  return diffPartitions(key, comparedPart(before), comparedPart(after))
}

/** Whether each key has one partition, and each partition its own log. A change to any other table may be its repair. */
const isSoundTable = (partitions: PartitionTable['partitions']): boolean =>
  partitions.at(-1)?.end === String(2n ** 64n - 1n) &&
  partitions.every(
    ({ id, logId, start }, position) =>
      id === position && logId === id && BigInt(start) === BigInt(partitions[position - 1]?.end ?? -1) + 1n,
  )
