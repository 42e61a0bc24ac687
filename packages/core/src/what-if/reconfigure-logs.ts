import { formatReplication, type Logs } from '../model/index.ts'
import { type Command, restatectl } from '../steps/command.ts'
import { formatRange } from '../steps/format-range.ts'

/** Starts new segments with the configured replication. */
export const reconfigureLogs = (logs: Logs, ids: readonly string[]): Command =>
  restatectl('logs', 'reconfigure', '--log-id', formatRange(ids), ...listReplicationFlags(logs))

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
