/**
 * Adds facts to a snapshot after its nodes were read.
 * @packageDocumentation
 */

import { clusterSubject, type Fact, type FactDefinition } from '../facts/fact.ts'
import type { Instant } from '../model/index.ts'
import type { Snapshot, SnapshotCost } from './snapshot.ts'

/** When a further read has ended, and what it has cost. */
export interface FurtherRead extends Partial<SnapshotCost> {
  readonly endedAt: Instant
}

/** Adds facts, or replaces them. With `read`, the end and the cost of the snapshot include that read. */
export const withFacts = <S extends Snapshot>(
  snapshot: S,
  added: Snapshot['facts'],
  read?: FurtherRead,
): S => ({
  ...snapshot,
  facts: { ...snapshot.facts, ...added },
  ...(read === undefined ? {} : including(snapshot, read)),
})

/** A fact about the cluster as a whole, for `withFacts`. */
export const ofCluster = <T>({ id }: FactDefinition<T, 'cluster'>, fact: Fact<T>): Snapshot['facts'] => ({
  [id]: { [clusterSubject]: fact },
})

/** A value that is not the answer of one node. */
export const collectedAt = <T>(value: T, readAt: Instant): Fact<T> => ({
  status: 'collected',
  value,
  node: null,
  readAt,
})

const including = ({ endedAt, cost }: Snapshot, read: FurtherRead): Pick<Snapshot, 'endedAt' | 'cost'> => ({
  endedAt: Date.parse(read.endedAt) > Date.parse(endedAt) ? read.endedAt : endedAt,
  cost: {
    rpcs: cost.rpcs + (read.rpcs ?? 0),
    bytesReceived: cost.bytesReceived + (read.bytesReceived ?? 0),
    durationMs: cost.durationMs + Math.round(read.durationMs ?? 0),
    effects: [...new Set([...cost.effects, ...(read.effects ?? [])])].toSorted(),
  },
})
