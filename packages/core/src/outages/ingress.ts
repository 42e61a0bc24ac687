import { brokenPaths, brokenPathText, hasResults, ingressNodes } from '../cluster/broken-paths.ts'
import { isDown } from '../facts/silence.ts'
import { facts } from '../facts/facts.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { factOf, type Snapshot, valueOf } from '../snapshot/snapshot.ts'
import type { IngressOutage, Outage } from '../model/outage.ts'
import { whyTooOld } from '../versions/too-old.ts'

/** No node accepts calls: none has the role, or those that have it are down. */
export const missingIngress = (snapshot: Snapshot): readonly IngressOutage[] => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  if (configuration === undefined || valueOf(snapshot, facts.probes)?.ingresses.some(hasResults)) return []
  if (whyTooOld(snapshot) !== null) return []
  const nodes = ingressNodes(configuration)
  const outage = { kind: 'ingress', nodes, partitions: [] } as const
  if (nodes.length === 0)
    return [{ ...outage, because: 'no-role', problem: 'no node has the http-ingress role' }]
  return nodes.every((node) => isDown(factOf(snapshot, facts.ident, node)))
    ? [{ ...outage, because: 'down', problem: 'no ingress is running' }]
    : []
}

/** The ingresses that answer with a refusal. */
export const refusals = (snapshot: Snapshot): readonly IngressOutage[] =>
  (valueOf(snapshot, facts.probes)?.ingresses ?? []).flatMap(({ node, refusedWith: status }) => {
    if (status === undefined) return []
    const name = node === null ? 'the configured ingress' : nodeNames(snapshot.nodes)(node)
    const problem = `${name} refuses calls with HTTP ${status}`
    return [
      {
        kind: 'ingress',
        because: 'refused',
        status,
        problem,
        nodes: node === null ? [] : [node],
        partitions: [],
      },
    ]
  })

/** Whether a probe has shown the outage. */
export const isProbed = ({ because }: Outage): boolean => because === 'no-answer' || because === 'refused'

/** The paths on which probes get no answer. */
export const unansweredProbes = (snapshot: Snapshot): readonly Outage[] => {
  const probes = valueOf(snapshot, facts.probes)
  if (probes === undefined) return []
  const total = valueOf(snapshot, facts.partitionTable)?.partitions.length
  return brokenPaths(probes).map((path) => ({
    kind: path.part === 'partition' ? 'partitions' : 'ingress',
    because: 'no-answer',
    problem: brokenPathText(path, nodeNames(snapshot.nodes), total),
    nodes: path.nodes,
    partitions: path.partitions,
    path,
  }))
}
