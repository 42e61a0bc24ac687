import { derived } from '../facts/derived.ts'
import { errorRecord } from '../error/index.ts'
import { facts } from '../facts/facts.ts'
import { clusterTarget, type Target, type TargetKind } from '../checks/finding.ts'
import type { ErrorRecord } from '../model/error-record.ts'
import type { Logs, PartitionTable } from '../model/index.ts'
import { factOf, type Snapshot } from '../snapshot/snapshot.ts'

type Targets =
  | { readonly status: 'known'; readonly targets: readonly Target[] }
  | { readonly status: 'unavailable'; readonly error: ErrorRecord }

/** The targets of a kind in a snapshot, or the reason why they are unknown. */
export const targetsOf = (kind: TargetKind, snapshot: Snapshot): Targets => {
  switch (kind) {
    case 'cluster':
      return { status: 'known', targets: [clusterTarget] }
    case 'address':
      return known(kind, snapshot.addresses)
    case 'node':
      return known(
        kind,
        snapshot.nodes.map(({ key }) => key),
      )
    case 'partition': {
      const table = factOf(snapshot, facts.partitionTable)
      return table.status === 'unavailable' ? table : partitionTargets(table.value)
    }
    case 'log': {
      const logs = factOf(snapshot, facts.logs)
      return logs.status === 'unavailable' ? logs : logTargets(logs.value)
    }
    case 'metadata-key':
      return keyTargets(snapshot.facts[facts.stored.id] ?? {})
  }
}

const known = (kind: TargetKind, ids: readonly (string | number)[]): Targets => ({
  status: 'known',
  targets: ids.map((id) => Object.freeze({ kind, id: String(id) })),
})

// All checks share these targets, because there can be 65,535 of each kind.
const partitionTargets = derived(({ partitions }: PartitionTable) =>
  known('partition', [...new Set(partitions.map(({ id }) => id))]),
)

const logTargets = derived(({ logs }: Logs) => known('log', [...new Set(logs.map(({ id }) => id))]))

const keyTargets = derived((stored: object): Targets => {
  const keys = Object.keys(stored)
  const error = errorRecord('RP6003', { message: 'no metadata key was read' })
  return keys.length === 0 ? { status: 'unavailable', error } : known('metadata-key', keys)
})
