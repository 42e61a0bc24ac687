import { facts, valueOf } from '@restate-preflight/core'
import type { Segment } from '@restate-preflight/core/model'
import type { ClusterBuilder } from './cluster-builder.ts'

/**
 * Lets all logs of a cluster start with a `local` segment. The partitions in `moved` have changed their replica set since. With `sequencer`,
 * that node has added a replicated segment, as it does after the provider was changed.
 */
export const withLocalLogs = (
  builder: ClusterBuilder,
  { moved = [], sequencer }: { readonly moved?: readonly number[]; readonly sequencer?: number } = {},
): ClusterBuilder => {
  const local: Segment = { baseLsn: '1', index: 0, createdAt: null, loglet: { kind: 'local', params: '0' } }
  const after = ({ loglet, ...segment }: Segment): readonly Segment[] =>
    sequencer === undefined || loglet.kind !== 'replicated'
      ? []
      : [
          {
            ...segment,
            baseLsn: '10',
            index: 1,
            loglet: { ...loglet, sequencer: { id: sequencer, generation: 1 } },
          },
        ]
  builder.change(facts.logs, (logs) => ({
    ...logs,
    ...(sequencer === undefined && { defaultProvider: { kind: 'local' as const } }),
    logs: logs.logs.map((log) => ({ ...log, chain: [local, ...log.chain.slice(-1).flatMap(after)] })),
  }))
  for (const { id } of valueOf(builder.build(), facts.partitionTable)?.partitions ?? [])
    builder.change(
      facts.epoch,
      (epoch) => epoch && { ...epoch, current: { ...epoch.current, version: moved.includes(id) ? 2 : 1 } },
      String(id),
    )
  return builder
}
