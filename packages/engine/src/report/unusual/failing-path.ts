/**
 * Clues from the counters and settings of the path that fails.
 * @packageDocumentation
 */

import { agree, counted, facts, nodeKey, restatectl, valueOf } from '@restate-preflight/core'
import { listNodes } from '@restate-preflight/core/host'
import type { Clue, ClueSearch } from './clue.ts'

/** The counter does not distinguish denied access from a damaged partition snapshot. */
export const failedDownloads = ({ reads, nodes, nameOf }: ClueSearch): readonly Clue[] =>
  nodes.flatMap(({ id }) => {
    const counts = reads.flatMap((read) => {
      const key = nodeKey(id)
      const own =
        valueOf(read, facts.crashingReplicas)?.find(({ node }) => node === key) ??
        valueOf(read, facts.metrics, key)
      return own === undefined ? [] : (own.failedDownloads ?? 0)
    })
    const [first = 0, last = 0] = [counts[0], counts.at(-1)]
    if (last === 0) return []
    // A restart resets the counter.
    const rise = last < first ? last : last - first
    const trend = counts.length === 1 ? '' : `, ${rise === 0 ? 'none' : rise} of them during this check`
    return {
      details: `${nameOf(id)} has counted ${counted(last, 'failed snapshot download')} since it started${trend}.`,
      steps: [
        `Check that ${nameOf(id)} may read the snapshot bucket: compare its credentials, its role and its section \`[worker.snapshots]\` with a node that works. If access is denied, a new snapshot does not help.`,
      ],
    }
  })

/** Worker nodes take a proxy from their environment, where it is often meant for other programs. */
export const proxyToServices = ({ snapshot, registered, nameOf }: ClueSearch): readonly Clue[] => {
  const ids = registered
    .filter(({ roles }) => roles.includes('worker'))
    .map(({ id }) => id)
    .filter((id) => valueOf(snapshot, facts.settings, nodeKey(id))?.['worker.invoker.http-proxy'] != null)
  if (ids.length === 0) return []
  const names = listNodes(ids, nameOf)
  return [
    {
      details: `${names} ${agree(ids.length, 'has', 'have')} a proxy for requests to services (\`worker.invoker.http-proxy\` or HTTP_PROXY).`,
      steps: [
        {
          text: `If the proxy does not reach the service, add the host of the service to NO_PROXY on ${names}, which needs a restart. To show the proxy and its exceptions:`,
          tasks: ['stop'],
          command: restatectl('sql', "select plain_node_id, key, value from config where key like '%-proxy'"),
        },
      ],
    },
  ]
}
