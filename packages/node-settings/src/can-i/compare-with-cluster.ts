import { type ActionText, facts, list, type Snapshot, valueOf } from '@restate-preflight/core'
import { firstOf } from '@restate-preflight/core/helpers'
import { actionsFor, factOf, lifecycleOf } from '@restate-preflight/core/host'
import {
  formatReplication,
  type NodesConfiguration,
  type RegisteredNode,
  type ReplicationProperty,
} from '@restate-preflight/core/model'
import type { SettingProblem } from './configure-report.ts'
import { type AppliedSetting, placeOf, settingProblem } from './examination.ts'
import { compareWithRunning } from './running-settings.ts'

/** What a configuration means for a cluster that exists. */
export interface ClusterFit {
  readonly problems: readonly SettingProblem[]
  readonly notes: readonly string[]
  readonly steps: readonly ActionText[]
}

type Applied = ReadonlyMap<string, AppliedSetting>

/** Finds the settings that would cut a node off from its data, and those that only apply to a new cluster. */
export const compareWithCluster = (applied: Applied, snapshot: Snapshot, hostName: string): ClusterFit => {
  const fact = factOf(snapshot, facts.nodesConfiguration)
  if (fact.status === 'unavailable') {
    if (lifecycleOf(snapshot).state === 'unprovisioned')
      return { problems: [], notes: ['The cluster is not provisioned, so nothing was compared.'], steps: [] }
    const { error } = fact
    const details = [`${error.code}: ${error.message}`]
    const problem = settingProblem('cluster-unread', 'the cluster could not be read', { details, error })
    return { problems: [problem], notes: [], steps: actionsFor(error) }
  }
  const cluster = fact.value
  const node = cluster.nodes.find(({ name }) => name === applied.get('node-name')?.value)
  // Settings without a fixed name are those of all nodes.
  const isShared = applied.get('node-name')?.isOpen ?? !applied.has('node-name')
  const local = cluster.nodes.filter(({ name }) => name === hostName)
  const running = compareWithRunning(
    applied,
    isShared ? (local.length > 0 ? local : cluster.nodes) : [node ?? []].flat(),
    snapshot,
  )
  return {
    problems: [
      ...otherClusterName(applied, cluster),
      ...(node === undefined ? otherNodeName(applied, cluster, hostName) : otherNodeId(applied, node)),
      ...running.problems,
    ],
    notes: [
      ...(node === undefined ? [] : [`These are the settings of ${node.name} (N${node.id}).`]),
      ...withoutEffect(applied, snapshot),
      ...running.notes,
    ],
    steps: [],
  }
}

const quoted = ({ value, isHidden }: AppliedSetting): string => `"${isHidden === true ? '…' : value}"`

const otherClusterName = (applied: Applied, { clusterName }: NodesConfiguration): SettingProblem[] => {
  const setting = applied.get('cluster-name')
  if (setting === undefined || setting.isOpen === true || setting.value === clusterName) return []
  const given = setting.origin === null ? `not set, so it is "${setting.value}"` : quoted(setting)
  return [
    settingProblem('cut-off-from-data', `cluster-name is ${given}, but the cluster is "${clusterName}"`, {
      key: 'cluster-name',
      ...setting.origin,
      details: [`The node would not start with its data, or join this cluster. Use "${clusterName}".`],
    }),
  ]
}

const otherNodeName = (
  applied: Applied,
  { nodes }: NodesConfiguration,
  hostName: string,
): SettingProblem[] => {
  const setting = applied.get('node-name')
  if (setting?.isOpen === true) return []
  const names = nodes.map(({ name }) => name)
  const known = list(names.length > 8 ? firstOf(names, 7) : names)
  if (setting !== undefined)
    return [
      settingProblem('cut-off-from-data', `the cluster has no node with the name ${quoted(setting)}`, {
        ...setting.origin,
        details: [
          `A renamed node starts as a new one, without its data. The cluster has ${known}. Keep the name, unless the node is new.`,
        ],
      }),
    ]
  if (nodes.some((node) => node.name === hostName || isNamedAfterHost(node))) return []
  return [
    settingProblem('node-name-unknown', 'node-name is not set, so the node is named after its host', {
      key: 'node-name',
      details: [
        `The cluster has ${known}. With another name, the node does not find its data. Set node-name, or add RESTATE_NODE_NAME with --extra-file.`,
      ],
    }),
  ]
}

/** As in Kubernetes and Compose, where all nodes share one file. */
const isNamedAfterHost = ({ name, address }: RegisteredNode): boolean =>
  `${URL.parse(address)?.hostname ?? ''}.`.startsWith(`${name.toLowerCase()}.`)

const otherNodeId = (applied: Applied, { id, name }: RegisteredNode): SettingProblem[] => {
  const setting = applied.get('force-node-id')
  if (setting === undefined || setting.value === String(id)) return []
  return [
    settingProblem('cut-off-from-data', `force-node-id is ${setting.value}, but ${name} has the ID ${id}`, {
      ...setting.origin,
      details: [`The node would not start. Use ${id}.`],
    }),
  ]
}

/** Defaults are left out, because a cluster that was provisioned with restatectl differs from them. */
const withoutEffect = (applied: Applied, snapshot: Snapshot): readonly string[] => {
  const table = valueOf(snapshot, facts.partitionTable)
  const provider = valueOf(snapshot, facts.logs)?.defaultProvider
  const replicated = provider?.kind === 'replicated' ? provider : undefined
  const copies = (replication: ReplicationProperty | null | undefined) =>
    replication === undefined || replication === null ? undefined : formatReplication(replication)
  // The key, its subject, and the value in the cluster.
  const inUse = [
    ['default-num-partitions', 'number of partitions', table?.partitions.length],
    ['default-replication', 'replication of logs', copies(replicated?.replication)],
    ['default-replication', 'replication of partitions', copies(table?.replication)],
    ['bifrost.default-provider', 'log provider', provider?.kind],
    ['bifrost.replicated-loglet.default-nodeset-size', 'nodeset size', replicated?.targetNodesetSize],
  ] as const
  return inUse.flatMap(([key, subject, used]) => {
    const { value = '', origin = null } = applied.get(key) ?? {}
    if (origin === null) return []
    const start = `${placeOf(origin)}: ${origin.key} has no effect after provisioning.`
    const isRead = (subject.endsWith('partitions') ? table : provider) !== undefined
    if (!isRead) return `${start} The ${subject} of the cluster could not be read.`
    const wanted = key === 'default-replication' ? formatReplication(replicationIn(value)) : value
    if (used === undefined || String(used) === wanted) return []
    // No command, because it is not known here whether the cluster has enough nodes for the value.
    const way = key === 'default-num-partitions' ? '' : ' Only `restatectl config set` changes it.'
    return `${start} The ${subject} stays ${used}, not ${wanted}.${way}`
  })
}

/** The server prints `2` or `{node: 3, zone: 2}`. */
const replicationIn = (text: string): ReplicationProperty =>
  Object.fromEntries(
    [...text.matchAll(/(?:(\w+): )?(\d+)/g)].map(([, scope = 'node', copies]) => [scope, Number(copies)]),
  )
