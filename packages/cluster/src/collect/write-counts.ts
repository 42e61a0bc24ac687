import { errorRecord, type Fact, hasExternalMetadataStore } from '@restate-preflight/core'
import { collectedAt } from '@restate-preflight/core/host'
import type { WritesOfNode } from '@restate-preflight/core/model'
import type { Collected } from './collected.ts'
import { factOfReply, unavailable } from '../transport/fact-of-reply.ts'
import type { SnapshotMembers } from './members.ts'

type Members = Pick<SnapshotMembers, 'members'>

/** Whether the counts are read. Restate's own store needs its quorum for reads too, so reads show whether it works. */
export const needsWriteCounts = ({ members }: Members, hasMovedOut: boolean): boolean =>
  hasExternalMetadataStore({ nodes: members.flatMap(({ registered }) => registered ?? []), hasMovedOut })

/** The counts of the nodes whose metrics could be read; unavailable if there are none. */
export const writeCountsFact = (
  { startedAt, endedAt, hasMovedOut }: Collected,
  { members }: Members,
): Fact<readonly WritesOfNode[]> => {
  if (!needsWriteCounts({ members }, hasMovedOut)) return collectedAt([], endedAt)
  const counts = members.flatMap(({ entry, contact }) => {
    const { ident, metrics } = contact?.replies ?? {}
    const own = metrics?.ok === true ? metrics.value.metadataWrites : undefined
    const generation = ident?.ok === true ? ident.value.nodeId?.generation : undefined
    return own == null || generation === undefined ? [] : [{ node: entry.key, generation, ...own }]
  })
  if (counts.length > 0) return collectedAt(counts, endedAt)
  const failed = members.map(({ contact }) => contact?.replies.metrics).find((reply) => reply?.ok === false)
  if (failed?.ok === false) return factOfReply(failed, null)
  const error = errorRecord('RP6004', { message: 'no node exports the number of its metadata writes' })
  return unavailable(error, startedAt, endedAt)
}
