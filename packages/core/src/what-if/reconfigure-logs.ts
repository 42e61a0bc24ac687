import { formatReplication, type Logs } from '../model/index.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import { type Command, restatectl } from '../steps/command.ts'
import { listRanges } from '../steps/list-ranges.ts'
import { lastNodesetOf, sizeNodeset } from './next-segment.ts'
import type { ClusterParts } from './parts-of.ts'

type Parts = Pick<ClusterParts, 'logs' | 'configuration'>

/** Starts new segments with the configured replication and number of log servers. */
export const reconfigureLogs = (parts: Parts, ids: readonly string[]): Command =>
  restatectl(
    'logs',
    'reconfigure',
    ...listRanges(ids).flatMap((range) => ['--log-id', range]),
    ...listReplicationFlags(parts.logs),
    ...listNodesetFlags(parts, ids),
  )

/** By default, a new segment has the replication of the one before it. */
const listReplicationFlags = ({ logs, defaultProvider }: Logs): readonly string[] => {
  if (defaultProvider.kind !== 'replicated') return []
  const configured = formatReplication(defaultProvider.replication)
  const tails = logs.map(({ chain }) => chain.at(-1)?.loglet)
  const differs = tails.some(
    (tail) => tail?.kind === 'replicated' && formatReplication(tail.replication) !== configured,
  )
  return differs ? ['--replication', configured] : []
}

/**
 * The command ignores the configured nodeset size. A new segment gets as many log servers as the one before it or `--nodeset` has, and at
 * least those that its replication needs. Source: `SealAndExtendTask::next_segment`.
 */
const listNodesetFlags = ({ logs, configuration }: Parts, ids: readonly string[]): readonly string[] => {
  const provider = logs.defaultProvider
  if (provider.kind !== 'replicated') return []
  const { candidates, selected } = sizeNodeset(configuration, provider)
  const nodesets = logs.logs.filter(({ id }) => ids.includes(String(id))).map(lastNodesetOf)
  const targetNodesetSize = Math.min(selected, ...nodesets.map(({ length }) => length))
  if (sizeNodeset(configuration, { ...provider, targetNodesetSize }).selected >= selected) return []
  const preferred = new Set([...nodesets.flat().filter((id) => candidates.has(id)), ...candidates])
  const nodeset = [...preferred].slice(0, selected).toSorted((a, b) => a - b)
  return ['--nodeset', nodeset.map(nodeKey).join()]
}
