import {
  assuming,
  brokenConnections,
  type ClusterParts,
  type Component,
  componentsOf,
  defineCheck,
  type FindingDetails,
  isOutOfReach,
  isSilence,
  type Loss,
  nodeKey,
  type Subsystem,
  restatectl,
  without,
  working,
  workWithout,
} from '@restate-preflight/core'
import { remediesFor, unfreezeElections } from '@restate-preflight/core/helpers'
import type { PartitionTable } from '@restate-preflight/core/model'
import {
  adminViewsDiffer,
  memberIsLost,
  nodeIsDown,
  nodeWasRemoved,
  roleIsNotReady,
  storageIsLost,
} from '../../causes.ts'
import { partFacts, readParts } from '../../cluster-parts.ts'
import { nodesWithDataLoss, repairedConfiguration } from '../../log-tail.ts'

export const survivesNodeLoss = defineCheck({
  id: 'health/survives-node-loss',
  should: 'the cluster keeps working if any single node stops',
  tags: ['nodes', 'partitions', 'logs', 'metadata'],
  severity: 'high',
  facts: partFacts,
  absence: { judged: ['idents'], spared: ['servers', 'views', 'trimPoints', 'settings'] },
  settleMs: 6_000,
  messages: {
    'single-node': {
      summary: 'The cluster has a single node',
      details: 'If {node} stops, all calls wait until it is back.',
      impact: 'No data is lost, unless the disk of {node} is.',
      fix: ['For production, run at least three nodes, and keep two copies of everything.'],
    },
    metadata: {
      summary: 'A single failure would stop the metadata store',
      details: '{node} {node|is|are} needed. Without {node|it|one of them}: {servers}.',
      impact: 'Partitions would get no new leader, and nothing could be deployed.',
    },
    ingress: {
      summary: 'A single failure would leave no node that accepts calls',
      details: '{node} is the only working node with the role `http-ingress`.',
      impact: 'Calls over HTTP would be refused until the node is back.',
    },
    connection: {
      summary: 'A single failure would stop a part of the cluster, because nodes cannot reach each other',
      details: 'While {connections}, {node} {node|is|are} needed.',
      impact:
        'If {node|it|one of them} stops, calls can wait until it is back, although the other nodes run.',
      fix: [
        'Check the network between these nodes.',
        { text: 'Check the advertised addresses of the nodes:', command: restatectl('nodes', 'list') },
      ],
    },
    partitions: {
      summary: 'A single failure would stop {partition|partition|partitions} {partition}',
      details: '{partition|Partition|Partitions} {partition} {partition|depends|depend} on {node}.',
      impact: 'Calls to {partition|its|their} keys would wait until the node is back.',
    },
    'election-frozen': {
      summary:
        'A single failure would stop {partition|partition|partitions} {partition}, because the leader election is frozen',
      details: '{partition|Partition|Partitions} {partition} {partition|depends|depend} on {node}.',
      impact: 'Calls to {partition|its|their} keys would wait until the node is back.',
      fix: [unfreezeElections('{partition}')],
    },
  },
  run(context) {
    const { facts, look, nameOf, report, unknown } = context
    const { configuration, table } = facts
    const [only, ...others] = configuration.nodes
    if (only !== undefined && others.length === 0)
      return report('single-node', { node: nodeKey(only.id) }, { severity: 'info' })
    for (const { id } of configuration.nodes) {
      const ident = look('idents', nodeKey(id))
      if (ident.status === 'unavailable' && !isSilence(ident.error) && !isOutOfReach(ident.error))
        return unknown(ident.error)
    }
    const parts = readParts(context)
    // Others report what is broken. What may work is unknown, not broken.
    const components = working(callComponents(parts), new Set(['ready', 'arriving', 'unknown']))
    let repaired: ReturnType<typeof repairedParts> | undefined
    const broken = brokenConnections(parts)
    const unread = new Set<string>()
    for (const { id } of configuration.nodes) {
      const { answer, blockers, dependsOn } = without(components, new Set([id]))
      if (answer === 'unknown') for (const { node } of dependsOn) unread.add(node)
      const node = nodeKey(id)
      if (answer === 'yes' && broken.length > 0 && !workWithout(components, new Set([id]), broken))
        report(
          'connection',
          { node, connections: broken.map(([from, to]) => `${nameOf(from)} cannot reach ${nameOf(to)}`) },
          { severity: 'medium', targets: [{ kind: 'node', id: node }], follows: [adminViewsDiffer] },
        )
      if (answer !== 'no') continue
      repaired ??= repairedParts(parts, components)
      const wouldSurvive = without(repaired.components, new Set([id])).answer !== 'no'
      const details: FindingDetails = {
        targets: [{ kind: 'node', id: node }],
        follows: wouldSurvive ? repaired.causes : [],
      }
      for (const loss of blockers) {
        const fix = remediesFor(parts, loss)
        if (loss.kind === 'no-quorum') report('metadata', { node, servers: loss.detail }, { ...details, fix })
        if (loss.kind === 'no-ingress') report('ingress', { node }, { ...details, fix, severity: 'medium' })
      }
      const frozen = blockers.filter(({ kind }) => kind === 'election-frozen').flatMap(({ ids }) => ids)
      if (frozen.length > 0)
        report('election-frozen', { node, partition: frozen }, { ...details, magnitude: frozen.length })
      const partition = partitionsIn(blockers, table).filter((id) => !frozen.includes(id))
      const kind = blockers.some((loss) => loss.kind === 'no-replica') ? 'no-replica' : 'too-few-log-servers'
      if (partition.length > 0)
        report(
          'partitions',
          { node, partition },
          { ...details, fix: remediesFor(parts, { kind, ids: partition }), magnitude: partition.length },
        )
    }
    const [first] = unread
    if (first !== undefined) unknown(`it depends on ${nameOf(first)}, whose state is not clear`)
  },
})

/** What calls need. Without an admin node, they continue as long as the leaders stay. */
const callComponents = (parts: ClusterParts): readonly Component[] =>
  componentsOf(parts).filter(({ subsystem }) => subsystem !== 'admin')

/** The components as if all nodes worked that other findings are about, and the causes of these findings. */
const repairedParts = (parts: ClusterParts, components: readonly Component[]) => {
  const { configuration, logs } = parts
  const down = configuration.nodes
    .map(({ id }) => id)
    .filter((id) => components.some(({ nodes }) => nodes.get(id) === 'down'))
  const downMembers = components
    .filter(({ subsystem }) => subsystem === 'metadata')
    .flatMap(({ nodes }) =>
      [...nodes].flatMap(([id, readiness]) => (readiness === 'down' ? [nodeKey(id)] : [])),
    )
  const lost = nodesWithDataLoss(configuration)
  const used = new Set(
    logs.logs.flatMap(({ chain }) => {
      const tail = chain.at(-1)?.loglet
      return tail?.kind === 'replicated' ? tail.nodeset : []
    }),
  )
  const removed = configuration.tombstones.filter((id) => used.has(id))
  const configured = { ...parts, configuration: repairedConfiguration(configuration, lost, removed) }
  return {
    components: assuming(callComponents(configured), new Set([...down, ...lost, ...removed]), 'ready'),
    causes: [
      ...down
        .filter((id) => !lost.includes(id))
        .map(nodeKey)
        .map((node) => {
          const ident = parts.identOf(node)
          if (ident.status === 'unavailable') return nodeIsDown(node)
          const { logServerStatus, metadataServerStatus } = ident.value
          if (metadataServerStatus === 'standby' && downMembers.includes(node)) return memberIsLost(node)
          return logServerStatus === 'failsafe' ? roleIsNotReady(node) : nodeIsDown(node)
        }),
      ...lost.map((id) => storageIsLost(nodeKey(id))),
      ...removed.map((id) => nodeWasRemoved(nodeKey(id))),
    ],
  }
}

/** The partitions that would stop, because of their replicas or their logs. */
const partitionsIn = (blockers: readonly Loss[], { partitions }: PartitionTable): readonly string[] => {
  const idsOf = (subsystem: Subsystem) =>
    new Set(blockers.filter((loss) => loss.subsystem === subsystem).flatMap(({ ids }) => ids))
  const [stopped, logs] = [idsOf('partitions'), idsOf('logs')]
  return partitions
    .filter(({ id, logId }) => stopped.has(String(id)) || logs.has(String(logId)))
    .map(({ id }) => String(id))
}
