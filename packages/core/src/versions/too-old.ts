import { facts } from '../facts/facts.ts'
import { type Snapshot, valueOf } from '../snapshot/snapshot.ts'

/**
 * A clause that says so if all nodes are older than 1.6, and so register no version; otherwise null. Their metadata lacks roles and replica
 * sets that later versions need, so a cluster that works would look broken.
 */
export const whyTooOld = (snapshot: Snapshot): string | null => {
  const nodes = valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []
  if (nodes.length === 0 || nodes.some(({ binaryVersion }) => binaryVersion !== null)) return null
  return `Restate ${valueOf(snapshot, facts.adminApi)?.version ?? 'before 1.6'} is too old to judge`
}
