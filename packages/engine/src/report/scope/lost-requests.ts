import { agree, facts, list, nodeNames, type Snapshot, valueOf } from '@restate-preflight/core'
import { listNodes, withSeparators } from '@restate-preflight/core/host'
import type { CallProbes } from '@restate-preflight/core/model'

/**
 * Sentences about ingresses with a low size limit whose requests do not become calls. This is not a finding, because Restate counts a
 * request that is too large exactly like a health check or a probe.
 */
export const lostRequestsText = ({ ingresses }: CallProbes, snapshot: Snapshot): readonly string[] => {
  const read = ingresses.flatMap(({ node, requests }) =>
    node === null || requests === undefined ? [] : { node, ...requests },
  )
  const open = valueOf(snapshot, facts.invocations)?.open
  const hasServices = (valueOf(snapshot, facts.services) ?? []).length > 0
  if (open === undefined || !hasServices || read.some(({ calls }) => calls > 0)) return []
  const admitted = read.reduce((sum, own) => sum + own.admitted, 0)
  // A caller that still waits has no outcome either.
  if (admitted - open.reduce((sum, { count }) => sum + count, 0) < minRequests) return []
  const nodes = read.map(({ node }) => node)
  const limits = new Set(
    nodes.flatMap((node) => valueOf(snapshot, facts.settings, node)?.['ingress.request-size-limit'] ?? []),
  )
  return [
    `${listNodes(nodes, nodeNames(snapshot.nodes))} ${agree(nodes.length, 'has', 'have')} admitted ${withSeparators(admitted)} requests, but answered no call.`,
    `Unless these are health checks or probes, check whether callers get HTTP 413: \`ingress.request-size-limit\` is only ${list([...limits])}.`,
  ]
}

const minRequests = 100
