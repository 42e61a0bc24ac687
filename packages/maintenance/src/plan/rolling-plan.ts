import { type ClusterParts, leadersOf, nodeKey } from '@restate-preflight/core'
import { viewWithRaftLeader } from '@restate-preflight/core/host'
import type { NodeOfReport } from '../question/can-i-report.ts'
import type { Question } from '../question/question.ts'

/** A node in a plan, and what happens when it restarts. */
export interface PlannedNode extends NodeOfReport {
  /** Plain node ID. */
  readonly plainId: number
  /** Number of partitions that move to another leader. */
  readonly leads: number
  /** Whether the metadata store elects another leader. */
  readonly leadsMetadata: boolean
  readonly version: string | null
}

/**
 * The nodes in the order in which they should restart: first those that lead few partitions, so that few leaders move twice, and the leader
 * of the metadata store last. A weak node precedes them all, because it may be the only one that can stop.
 */
export const restartOrder = ({
  configuration,
  views,
  epochs,
  servers,
  members = [],
}: ClusterParts): readonly PlannedNode[] => {
  const leaders = [...(leadersOf(views, epochs)?.values() ?? [])]
  const newest = viewWithRaftLeader(servers)
  const weak = new Set(
    members.filter(({ state }) => state === 'weak' || state === 'stuck').map(({ node }) => node),
  )
  return configuration.nodes
    .map(({ id, name, address, binaryVersion }) => ({
      id: nodeKey(id),
      plainId: id,
      name,
      address,
      leads: leaders.filter((leader) => leader === id).length,
      leadsMetadata: newest?.leader === id,
      version: binaryVersion,
    }))
    .toSorted(
      (a, b) =>
        Number(weak.has(b.id)) - Number(weak.has(a.id)) ||
        Number(a.leadsMetadata) - Number(b.leadsMetadata) ||
        a.leads - b.leads ||
        a.plainId - b.plainId,
    )
}

/** The question that a plan asks before it restarts a node. */
export const planQuestion = (
  node: PlannedNode | undefined,
  { to, downtimeMs, accepted }: Pick<Question, 'to' | 'downtimeMs' | 'accepted'>,
): Question => ({
  step: to === undefined ? 'restart' : 'upgrade',
  nodes: new Set(node === undefined ? [] : [node.plainId]),
  to,
  downtimeMs,
  accepted,
  isForPlan: true,
})
