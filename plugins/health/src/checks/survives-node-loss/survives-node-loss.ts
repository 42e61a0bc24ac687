import {
  type ActionText,
  assuming,
  brokenConnections,
  type ClusterParts,
  type Component,
  componentsOf,
  defineCheck,
  facts,
  type FindingDetails,
  isOutOfReach,
  isSilence,
  list,
  type Loss,
  nodeKey,
  type Subsystem,
  without,
  working,
  workWithout,
} from '@restate-preflight/core'
import { addCopies, spareLogServer } from '@restate-preflight/core/host'
import type { NodesConfiguration, PartitionTable, RegisteredNode } from '@restate-preflight/core/model'
import {
  adminViewsDiffer,
  memberIsLost,
  nodeIsDown,
  nodeWasRemoved,
  roleIsNotReady,
  storageIsLost,
} from '../../causes.ts'
import { nodesWithDataLoss, repairedConfiguration } from '../../log-tail.ts'

export const survivesNodeLoss = defineCheck({
  id: 'health/survives-node-loss',
  should: 'the cluster keeps working if any single node stops',
  tags: ['nodes', 'partitions', 'logs', 'metadata'],
  severity: 'high',
  facts: {
    configuration: facts.nodesConfiguration,
    table: facts.partitionTable,
    logs: facts.logs,
    epochs: facts.epoch,
    views: facts.clusterState,
    servers: facts.metadataServer,
    idents: facts.ident,
    trimPoints: facts.trimPoint,
  },
  absence: { judged: ['idents'], spared: ['servers', 'views', 'trimPoints'] },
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
      fix: [
        'Run at least three nodes with the role `metadata-server`.',
        {
          text: 'If a new one does not become a member of the metadata store by itself, add it. For <NODE>, use its ID:',
          command: 'restatectl metadata-server add-node <NODE>',
        },
      ],
    },
    connection: {
      summary: 'A single failure would stop a part of the cluster, because nodes cannot reach each other',
      details: 'While {connections}, {node} {node|is|are} needed.',
      impact:
        'If {node|it|one of them} stops, calls can wait until it is back, although the other nodes run.',
      fix: [
        'Check the network between these nodes.',
        { text: 'Check the advertised addresses of the nodes:', command: 'restatectl nodes list' },
      ],
    },
    partitions: {
      summary: 'A single failure would stop {partition|partition|partitions} {partition}',
      details: '{partition|Partition|Partitions} {partition} {partition|depends|depend} on {node}.',
      impact: 'Calls to {partition|its|their} keys would wait until the node is back.',
      fix: [
        {
          text: 'Keep two copies of all partitions and logs:',
          command: 'restatectl config set --replication 2',
        },
      ],
    },
    'election-frozen': {
      summary:
        'A single failure would stop {partition|partition|partitions} {partition}, because the leader election is frozen',
      details: '{partition|Partition|Partitions} {partition} {partition|depends|depend} on {node}.',
      impact: 'Calls to {partition|its|their} keys would wait until the node is back.',
      fix: [
        {
          text: 'Unfreeze the {partition|election|elections}:',
          command: 'restatectl partitions leadership unfreeze {partition}',
        },
      ],
    },
  },
  run({ facts, look, available, lifecycle, nameOf, report, unknown }) {
    const { configuration, table, logs } = facts
    const [only, ...others] = configuration.nodes
    if (only !== undefined && others.length === 0)
      return report('single-node', { node: nodeKey(only.id) }, { severity: 'info' })
    for (const { id } of configuration.nodes) {
      const ident = look('idents', nodeKey(id))
      if (ident.status === 'unavailable' && !isSilence(ident.error) && !isOutOfReach(ident.error))
        return unknown(ident.error)
    }
    const parts: ClusterParts = {
      configuration,
      table,
      logs,
      epochs: facts.epochs,
      trimPoints: available('trimPoints'),
      views: available('views'),
      servers: available('servers'),
      identOf: (node) => look('idents', node),
      nameOf,
      lifecycle,
    }
    // Others report what is broken. What may work is unknown, not broken.
    const components = working(dataComponents(parts), new Set(['ready', 'arriving', 'unknown']))
    const repaired = repairedParts(parts, components)
    const broken = brokenConnections(parts)
    const unread = new Set<string>()
    for (const { id } of configuration.nodes) {
      const { answer, blockers, dependsOn } = without(components, new Set([id]))
      if (answer === 'unknown') for (const { node } of dependsOn) unread.add(node)
      const node = nodeKey(id)
      if (answer === 'yes' && !workWithout(components, new Set([id]), broken))
        report(
          'connection',
          { node, connections: broken.map(([from, to]) => `${nameOf(from)} cannot reach ${nameOf(to)}`) },
          { severity: 'medium', targets: [{ kind: 'node', id: node }], follows: [adminViewsDiffer] },
        )
      if (answer !== 'no') continue
      const wouldSurvive = without(repaired.components, new Set([id])).answer !== 'no'
      const details: FindingDetails = {
        targets: [{ kind: 'node', id: node }],
        follows: wouldSurvive ? repaired.causes : [],
      }
      for (const { kind, detail } of blockers)
        if (kind === 'no-quorum')
          report('metadata', { node, servers: detail }, { ...details, ...stepsForMetadata(configuration) })
      const frozen = blockers.filter(({ kind }) => kind === 'election-frozen').flatMap(({ ids }) => ids)
      if (frozen.length > 0)
        report('election-frozen', { node, partition: frozen }, { ...details, magnitude: frozen.length })
      const partition = partitionsIn(blockers, table).filter((id) => !frozen.includes(id))
      if (partition.length > 0)
        report(
          'partitions',
          { node, partition },
          { ...details, ...stepsForPartitions(parts), magnitude: partition.length },
        )
    }
    const [first] = unread
    if (first !== undefined) unknown(`it depends on ${nameOf(first)}, whose state is not clear`)
  },
})

/** Draining is the first step to remove a node. */
const isLeaving = ({ workerState }: RegisteredNode): boolean => workerState === 'draining'

/** Names the nodes that can join the metadata store. */
const stepsForMetadata = ({ nodes }: NodesConfiguration): Pick<FindingDetails, 'fix'> => {
  const servers = nodes.filter(({ roles }) => roles.includes('metadata-server'))
  const isMember = ({ metadataServerState }: RegisteredNode) => metadataServerState === 'member'
  const others = servers.filter((node) => !isMember(node) && !isLeaving(node))
  const missing = Math.max(1, 3 - servers.filter(isMember).length)
  if (others.length < missing) return {}
  const added = others.slice(0, missing).map(({ id }) => nodeKey(id))
  return {
    fix: {
      text: 'Make three metadata servers members of the metadata store:',
      command: `restatectl metadata-server add-node ${added.join(' ')}`,
    },
  }
}

const moreLocations =
  'Run nodes in more zones or regions than the replication requires, so that the others have all copies.'

/** What is missing if two copies are configured already. */
const stepsForPartitions = (parts: ClusterParts): Pick<FindingDetails, 'fix'> => {
  const step = addCopies(parts) ?? spareLogServer(parts)
  if (step !== null) return { fix: step }
  const { configuration, table, logs } = parts
  const configured = [
    ...(logs.defaultProvider.kind === 'replicated' ? [logs.defaultProvider.replication] : []),
    ...(table.replication === null ? [] : [table.replication]),
  ]
  if (configured.some(({ zone, region }) => (zone ?? region ?? 1) > 1)) return { fix: moreLocations }
  const readOnly = configuration.nodes
    .filter(
      (node) => node.roles.includes('log-server') && node.storageState === 'read-only' && !isLeaving(node),
    )
    .map(({ id }) => nodeKey(id))
  const steps: readonly ActionText[] = [
    'Enough copies are configured. Run at least three nodes with the roles `log-server` and `worker`, so that another node can replace each one.',
    'If there are enough nodes, Restate creates the missing copies within a few minutes.',
  ]
  if (readOnly.length === 0) return { fix: steps }
  const command = `restatectl nodes set-storage-state --node ${readOnly.join(',')} --storage-state read-write`
  return {
    fix: [
      { text: `Let ${list(readOnly.map(parts.nameOf))} store new log segments again:`, command },
      ...steps,
    ],
  }
}

/** The metadata store, the logs and the partitions. */
const dataComponents = (parts: ClusterParts): readonly Component[] =>
  componentsOf(parts).filter(({ subsystem }) => subsystem !== 'admin' && subsystem !== 'ingress')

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
    components: assuming(dataComponents(configured), new Set([...down, ...lost, ...removed]), 'ready'),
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
