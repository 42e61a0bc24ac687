import { facts, type Snapshot, type Target, valueOf } from '@restate-preflight/core'
import type { JudgedCheck } from '../judge/judged-check.ts'

/**
 * Whether a check has results for these targets (null: for all its targets), so that no finding means no problem. Skipped, unknown
 * and failed targets have no result. A target that was removed counts as checked if the removal is certain.
 */
export const isJudgedOn = (
  { check, judgements }: JudgedCheck,
  targets: readonly Target[] | null,
  snapshot: Snapshot,
): boolean => {
  const own = targets?.filter(({ kind }) => kind === check.per) ?? []
  if (own.length === 0)
    return judgements.length > 0 && judgements.every(({ outcome }) => isJudged(outcome.kind))
  const outcomes = new Map(judgements.map(({ target, outcome }) => [target.id, outcome.kind]))
  const anyJudged = judgements.some(({ outcome }) => isJudged(outcome.kind))
  return own.every((target) => {
    const outcome = outcomes.get(target.id)
    return outcome === undefined ? anyJudged && isGone(target, snapshot) : isJudged(outcome)
  })
}

const isJudged = (kind: JudgedCheck['judgements'][number]['outcome']['kind']): boolean =>
  kind === 'pass' || kind === 'finding'

/** Nodes, partitions and logs are listed in the metadata, so a missing one was removed. Addresses and keys have no such list. */
const isGone = ({ kind, id }: Target, snapshot: Snapshot): boolean => {
  switch (kind) {
    case 'node':
      return valueOf(snapshot, facts.nodesConfiguration)?.nodes.every((node) => `N${node.id}` !== id) ?? false
    case 'partition':
      return (
        valueOf(snapshot, facts.partitionTable)?.partitions.every((one) => String(one.id) !== id) ?? false
      )
    case 'log':
      return valueOf(snapshot, facts.logs)?.logs.every((log) => String(log.id) !== id) ?? false
    case 'cluster':
    case 'address':
    case 'metadata-key':
      return false
  }
}
