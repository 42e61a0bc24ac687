import { agree, type ClusterParts, counted, list, nodeKey } from '@restate-preflight/core'
import { findHoldings } from '@restate-preflight/core/host'
import type { Blocker } from '@restate-preflight/engine/parts'

const maxExamples = 10

/**
 * What prevents the removal of nodes. `restatectl nodes remove` checks the logs and the metadata store, but removes a node that leads
 * partitions.
 */
export const listRemains = (parts: ClusterParts, leaving: ReadonlySet<number>): readonly Blocker[] => {
  const { partitions, written, older, onOneNode, voting, active, writable } = findHoldings(parts, leaving)
  const own = parts.configuration.nodes.filter(({ id }) => leaving.has(id))
  const names = list(own.map(({ id }) => parts.nameOf(id)))
  const has = agree(own.length, 'has', 'have')
  const blockers: Blocker[] = []
  const add = (subsystem: Blocker['subsystem'], ids: readonly string[], reason: string): void => {
    const examples = subsystem === 'metadata' ? [] : ids.slice(0, maxExamples)
    blockers.push({ subsystem, reason: `${names} ${reason}`, count: ids.length, examples })
  }
  if (partitions.length > 0)
    add('partitions', partitions, `still ${has} replicas of ${counted(partitions.length, 'partition')}`)
  if (written.length > 0)
    add('logs', written, `still ${has} new records of ${counted(written.length, 'log')}`)
  if (older.length > 0) add('logs', older, `still ${has} older records of ${counted(older.length, 'log')}`)
  if (onOneNode.length > 0)
    add('logs', onOneNode, `could have the only copy of ${counted(onOneNode.length, 'log')}`)
  // Restate can give work to an idle node at any time, also between the answer and the removal.
  if (active.length > 0 && partitions.length === 0) add('partitions', [], 'can still get partitions')
  if (writable.length > 0 && written.length + older.length === 0) add('logs', [], 'can still get logs')
  const voters = voting.map(({ id }) => nodeKey(id))
  if (voters.length > 0)
    add('metadata', voters, `still ${agree(voters.length, 'votes', 'vote')} in the metadata store`)
  return blockers
}

/** Whether records have to be deleted, which requires snapshots. */
export const hasRecords = (parts: ClusterParts, leaving: ReadonlySet<number>): boolean => {
  const { written, older, onOneNode } = findHoldings(parts, leaving)
  return written.length + older.length + onOneNode.length > 0
}
