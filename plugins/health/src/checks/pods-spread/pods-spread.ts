import {
  assuming,
  type Component,
  componentsOf,
  defineCheck,
  facts,
  list,
  nodeKey,
  preflight,
  type Subsystem,
  without,
  working,
} from '@restate-preflight/core'
import { errorCodes, kubectl } from '@restate-preflight/core/helpers'
import type { PodView } from '@restate-preflight/core/model'
import { partFacts, readParts } from '../../cluster-parts.ts'

const moveOnePod = {
  text: 'The change replaces the pods, one at a time. A pod only moves if its volume can be attached in the new place. To see where they run:',
  command: kubectl('get', 'pods', '-o', 'wide'),
} as const

export const podsSpread = defineCheck({
  id: 'health/pods-spread',
  should: 'no Kubernetes node or zone runs so many pods that its loss stops the cluster',
  tags: ['nodes', 'kubernetes'],
  facts: { pods: facts.pods, ...partFacts },
  absence: { handled: ['pods'], spared: ['idents', 'servers', 'views', 'trimPoints', 'settings'] },
  settleMs: 0,
  required: false,
  messages: {
    'shared-node': {
      summary: 'The cluster stops if the Kubernetes node {place} fails',
      details: '{node} run on {place}. Its loss would stop {stopped}.',
      impact: 'Calls would wait until the pods run again. {place} cannot be drained at once either.',
      fix: [
        {
          text: 'Give the pods a `topologySpreadConstraints` entry with the key `kubernetes.io/hostname`. For examples, see:',
          command: preflight('explain', 'health/pods-spread'),
        },
        moveOnePod,
      ],
    },
    'shared-zone': {
      summary: 'The cluster stops if the zone {place} fails',
      details: '{node} run in {place}. Its loss would stop {stopped}.',
      impact: 'Calls would wait until the zone is back, because volumes usually cannot leave their zone.',
      fix: [
        {
          text: 'Use three zones, and give the pods a `topologySpreadConstraints` entry with the key `topology.kubernetes.io/zone`. For examples, see:',
          command: preflight('explain', 'health/pods-spread'),
        },
        moveOnePod,
      ],
    },
  },
  run(context) {
    const { look, report, unknown, notApplicable } = context
    const read = look('pods')
    if (read.status === 'unavailable')
      return read.error.code === errorCodes.notInSnapshot
        ? notApplicable('the cluster was not read through Kubernetes: use --namespace')
        : unknown(read.error)
    const parts = readParts(context)
    const ids = new Map(parts.configuration.nodes.map(({ id }) => [nodeKey(id), id]))
    // The placement is the same while a node is down, which other checks report.
    const components = working(assuming(componentsOf(parts), new Set(ids.values()), 'ready'))
    const { pods, error } = read.value
    const hosts = fatalGroups(components, groupsOf(pods, 'kubeNode', ids))
    // A zone with a single Kubernetes node is already reported.
    const zones = fatalGroups(components, groupsOf(pods, 'zone', ids)).filter(
      ({ nodes }) => !hosts.some((host) => host.nodes.isSupersetOf(nodes)),
    )
    for (const group of [...hosts, ...zones]) {
      const { place, stopped } = group
      const node = [...group.nodes].map(nodeKey)
      const isZone = zones.includes(group)
      report(
        isZone ? 'shared-zone' : 'shared-node',
        { place, node, stopped },
        {
          key: place,
          severity: isZone ? 'low' : 'medium',
          targets: node.map((id) => ({ kind: 'node', id })),
        },
      )
    }
    if (error !== null && hosts.length + zones.length === 0) unknown(error)
  },
})

/** The nodes in one Kubernetes node or zone. */
interface FailureDomain {
  readonly place: string
  readonly nodes: ReadonlySet<number>
}

const groupsOf = (
  pods: readonly PodView[],
  level: 'kubeNode' | 'zone',
  ids: ReadonlyMap<string, number>,
): readonly FailureDomain[] =>
  [...Map.groupBy(pods, (pod) => pod[level])].flatMap(([place, members]) =>
    place === null ? [] : { place, nodes: new Set(members.flatMap(({ node }) => ids.get(node ?? '') ?? [])) },
  )

/** What calls need. Without an admin node, they continue as long as the leaders stay. */
const needed: readonly (readonly [Subsystem, string])[] = [
  ['metadata', 'the metadata store'],
  ['logs', 'logs'],
  ['partitions', 'partitions'],
  ['ingress', 'the ingress'],
]

/** The groups whose loss stops something that survives the loss of each of their nodes. health/survives-node-loss reports the rest. */
const fatalGroups = (components: readonly Component[], groups: readonly FailureDomain[]) =>
  groups.flatMap((group) => {
    const stops = (own: readonly Component[], nodes: Iterable<number>) =>
      without(own, new Set(nodes)).answer === 'no'
    const stopped = needed.flatMap(([subsystem, words]) => {
      const own = components.filter((component) => component.subsystem === subsystem)
      return stops(own, group.nodes) && ![...group.nodes].some((id) => stops(own, [id])) ? words : []
    })
    return stopped.length === 0 ? [] : { ...group, stopped: list(stopped) }
  })
