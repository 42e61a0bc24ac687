import { type Cause, clusterTarget, type Lifecycle, nodeKey } from '@restate-preflight/core'
import { isSilent } from '@restate-preflight/core/helpers'

/** The node is down or cut off, or the cluster does not count it as alive. */
export const nodeIsDown = (node: string): Cause => ({
  check: 'health/node-alive',
  target: { kind: 'node', id: node },
})

/** The node runs, but does not find its cluster. */
export const hasNotJoined = (node: string): Cause => ({
  check: 'provisioning/nodes-find-their-cluster',
  target: { kind: 'node', id: node },
})

/** The clock of the node differs so much from the others that gossip is ignored. */
export const clockIsWrong = (node: string): Cause => ({
  check: 'health/clocks-agree',
  target: { kind: 'node', id: node },
})

/** Probes show which calls do not get through. */
export const callsHang: Cause = { check: 'health/calls-answered', target: clusterTarget }

/** The metadata store and the value have different versions. */
export const envelopeIsWrong = (key: string): Cause => ({
  check: 'consistency/envelope-version-matches-body',
  target: { kind: 'metadata-key', id: key },
})

/** The nodes have a newer version of the key than the metadata store. */
export const storeIsBehind = (key: string): Cause => ({
  check: 'consistency/cache-not-ahead',
  target: { kind: 'metadata-key', id: key },
})

/** The stored value of the key cannot be decoded. */
export const isUndecodable = (key: string): Cause => ({
  check: 'consistency/metadata-decodable',
  target: { kind: 'metadata-key', id: key },
})

/** The key has a change that Restate never makes. */
export const wasEdited = (key: string): Cause => ({
  check: 'consistency/metadata-not-edited',
  target: { kind: 'metadata-key', id: key },
})

/** The key has a lower version than in an earlier run. */
export const versionFell = (key: string): Cause => ({
  check: 'consistency/versions-never-fall',
  target: { kind: 'metadata-key', id: key },
})

/** The node runs with a later generation than nodes_config has. */
export const nodesConfigIsBehind = (node: string): Cause => ({
  check: 'consistency/generation-current',
  target: { kind: 'node', id: node },
})

/** The leader of the partition has a later epoch than the metadata store. */
export const epochIsLost = (partition: string): Cause => ({
  check: 'consistency/leader-matches-epoch',
  target: { kind: 'partition', id: partition },
})

/** The key is a `pp_epoch_N` that does not exist. */
export const epochIsGone = (key: string): Cause => ({
  check: 'consistency/partition-has-epoch',
  target: { kind: 'metadata-key', id: key },
})

/** A log server lacks the location that the replication needs. */
export const isNotLocated = ({ id }: { readonly id: number }): Cause => ({
  check: 'consistency/log-servers-located',
  target: { kind: 'node', id: nodeKey(id) },
})

/** Whether a node does not answer at all. */
export const isSilentNode = ({ nodes }: Lifecycle, node: string): boolean => isSilent(nodes.get(node)?.state)

/** Whether a node answers, but is cut off or not counted as alive. */
export const isStray = ({ nodes }: Lifecycle, node: string): boolean =>
  ['isolated', 'zombie'].includes(nodes.get(node)?.state ?? '')

/** The nodes as causes if all of them are down. Otherwise none, because there is another reason. */
export const ifAllAreDown = (lifecycle: Lifecycle, nodes: readonly string[]): readonly Cause[] =>
  nodes.every((node) => isSilentNode(lifecycle, node) || isStray(lifecycle, node))
    ? nodes.map(nodeIsDown)
    : []
