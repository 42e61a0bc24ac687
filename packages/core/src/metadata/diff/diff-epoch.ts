import {
  type EpochMetadata,
  formatNodeId,
  formatReplication,
  type Json,
  type ReplicaSetConfiguration,
} from '../../model/index.ts'
import { changesOf, type MetadataChange } from '../../model/change.ts'
import type { NameOf } from '../../words/words.ts'

/** pp_epoch_N: the leader of a partition, its replica set, and the settings of operators. */
export const diffEpoch = (
  key: string,
  partition: string,
  before: EpochMetadata,
  after: EpochMetadata,
  nameOf: NameOf,
): readonly MetadataChange[] =>
  changesOf(key, { kind: 'partition', id: partition }, [
    ['leader epoch', before.epoch, after.epoch],
    ['leader', leader(before, nameOf), leader(after, nameOf)],
    ['replica set', replicas(before.current, nameOf), replicas(after.current, nameOf)],
    ['replication', replication(before.current), replication(after.current)],
    ['replica set version', String(before.current.version), String(after.current.version)],
    ['context of the replica set', context(before.current), context(after.current)],
    ['next replica set', next(before, nameOf), next(after, nameOf)],
    ['leadership policy', policy(before.leadershipPolicy), policy(after.leadershipPolicy)],
    ['placement policy', policy(before.placementPolicy), policy(after.placementPolicy)],
  ])

const leader = ({ leader }: EpochMetadata, nameOf: NameOf): string =>
  leader === null ? 'none' : nameOf(formatNodeId(leader.nodeId))

const replicas = ({ replicaSet }: ReplicaSetConfiguration, nameOf: NameOf): string =>
  replicaSet
    .toSorted((a, b) => a - b)
    .map(nameOf)
    .join(', ') || 'empty'

const replication = ({ replication }: ReplicaSetConfiguration): string =>
  replication === null ? 'none' : formatReplication(replication)

const context = ({ context }: ReplicaSetConfiguration): string | null =>
  context === undefined ? null : ordered(context)

/** Set only during a reconfiguration. */
const next = ({ next }: EpochMetadata, nameOf: NameOf): string | null =>
  next === null ? null : `${replicas(next, nameOf)} with replication ${replication(next)}`

const policy = (value: Json): string | null => (value === null ? null : ordered(value))

/** The order of maps has no meaning. */
const ordered = (value: Json): string => {
  if (Array.isArray(value)) return `[${(value as readonly Json[]).map(ordered).join(', ')}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const entries = Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1))
  return `{${entries.map(([name, item]) => `${name}: ${ordered(item)}`).join(', ')}}`
}
