import { facts, nodeNames, type Snapshot, valueOf } from '@restate-preflight/core'
import { listNodes } from '@restate-preflight/core/host'
import type { Failure } from './examination.ts'

/** Partitions that answer probes, but cannot append, because their sequencer does not reach enough log servers. */
export const stalledLogsFailure = (snapshot: Snapshot): Failure | undefined => {
  const links = (valueOf(snapshot, facts.brokenLogLinks) ?? []).filter(
    ({ stalledLogs }) => stalledLogs.length > 0,
  )
  const [first] = links
  if (first === undefined) return undefined
  const nameOf = nodeNames(snapshot.nodes)
  const count = links.flatMap(({ stalledLogs }) => stalledLogs).length
  const total = valueOf(snapshot, facts.logs)?.logs.length ?? count
  return {
    problem: `appends from ${nameOf(first.sequencer)} do not reach ${listNodes(first.servers, nameOf)}`,
    effect:
      count === total
        ? 'No partition can write to its log. All calls wait.'
        : `${count} of ${total} partitions cannot write to ${count === 1 ? 'its log. Calls to its' : 'their logs. Calls to their'} keys wait.`,
    nodes: [...new Set(links.flatMap(({ sequencer, servers }) => [sequencer, ...servers]))],
    stoppedPartitions: count,
  }
}
