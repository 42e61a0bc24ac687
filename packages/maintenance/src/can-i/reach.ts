import {
  assuming,
  brokenConnections,
  type ClusterParts,
  componentsOf,
  isOutOfReach,
  nodeKey,
  without,
  working,
} from '@restate-preflight/core'
import {
  isHidden,
  type LargestSets,
  largestSets,
  listNodes,
  quorumsWithoutSlow,
} from '@restate-preflight/core/host'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'

/** The answer depends on nodes that may be down, or only cut off from this machine. */
export const nodeHidden = ({ parts, effect }: KnownSituation): RuleAnswer | null => {
  const hidden = parts.configuration.nodes.filter(({ id }) => isHidden(parts, id)).map(({ id }) => id)
  return effect.answer === 'unknown' && hidden.length > 0
    ? cannotReach(parts, hidden, 'and no admin node reports which nodes are alive')
    : null
}

/** The cluster would need nodes that only this machine cannot reach. They are alive, but their log server may have failed. */
export const nodeOutOfReach = ({
  parts,
  components,
  question: { nodes },
}: KnownSituation): RuleAnswer | null => {
  const unseen = unseenNodes(parts).difference(nodes)
  return without(components, nodes, unseen).answer === 'yes' ? null : needsUnseen(parts, unseen)
}

/** Without nodes, the largest sets are the answer. */
export const largestOutOfReach = ({ parts, question }: KnownSituation): RuleAnswer | null => {
  const unseen = unseenNodes(parts)
  const isAnswer = question.withLargest === true && question.nodes.size === 0
  return isAnswer && unseen.size > 0 && largestWithinReach(parts) === null ? needsUnseen(parts, unseen) : null
}

/** The largest sets of nodes that can stop together; null if it depends on nodes that this machine cannot reach. */
export const largestWithinReach = (parts: ClusterParts): LargestSets | null => {
  const unseen = unseenNodes(parts)
  const components = componentsOf({ ...parts, isRepositoryDown: true })
  const needed = [...components, ...working(quorumsWithoutSlow(parts, components))]
  const largest = largestSets(assuming(needed, unseen, 'unknown'), brokenConnections(parts))
  return unseen.size > 0 && largest.sets[0]?.length === 0 ? null : largest
}

/** The nodes that only this machine cannot reach, by ID. */
const unseenNodes = ({ configuration, identOf }: ClusterParts): ReadonlySet<number> =>
  new Set(
    configuration.nodes.flatMap(({ id }) => {
      const ident = identOf(nodeKey(id))
      return ident.status === 'unavailable' && isOutOfReach(ident.error) ? [id] : []
    }),
  )

const needsUnseen = (parts: ClusterParts, unseen: ReadonlySet<number>): RuleAnswer =>
  cannotReach(parts, [...unseen], 'which the cluster would need')

const cannotReach = (
  { identOf, nameOf }: ClusterParts,
  nodes: readonly number[],
  consequence: string,
): RuleAnswer => {
  // For example, a certificate that is not trusted here.
  const [steps] = nodes.flatMap((id) => {
    const ident = identOf(nodeKey(id))
    return ident.status === 'unavailable' && ident.error.actions !== undefined ? [ident.error.actions] : []
  })
  return {
    ...noDetails,
    answer: 'unknown',
    because: `this machine cannot reach ${listNodes(nodes, nameOf)}, ${consequence}`,
    nextSteps: steps ?? [
      {
        text: 'Run restate-preflight in a network that can reach the nodes, or map their addresses with `addressMap` in the configuration.',
      },
    ],
  }
}
