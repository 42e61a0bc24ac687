import type { NodeStates } from '../../model/state.ts'
import type { ActionDraft } from '../../steps/action.ts'
import { raftMembers } from '../../cluster/raft.ts'
import { isGatewayFailure, isHostSilent } from '../../facts/silence.ts'
import type { UnavailableFact } from '../../facts/fact.ts'
import { hasExternalMetadataStore } from '../../metadata/metadata-store.ts'
import { isMetadataMember, plainAddress } from '../../model/index.ts'
import { nodeKey } from '../../snapshot/snapshot.ts'
import { factOfNode, identOf, nodeAt, type ClusterView } from '../cluster-view.ts'
import type { ClusterStateDefinition } from '../definition.ts'
import { movedNodes, type MovedNode } from '../moved-nodes.ts'
import { wasNotAsked } from '../node-states.ts'
import { isSilent } from '../../cluster/states-in.ts'
import { errorGroups } from '../../error/catalogue.ts'

export const metadataUnavailable: ClusterStateDefinition = {
  state: 'metadata-unavailable',
  meaning:
    'The cluster is provisioned, but no node can read its metadata store, because it has no quorum or no leader, or has lost its data.',
  holds:
    'the cluster is provisioned, linearizable reads fail through all nodes, and a node that has joined could not read the metadata store, or fewer than a majority of the metadata servers answer at their registered addresses',
  usualSeconds: [1, 10],
  ends: 'from-outside',
  stage: 1,
  alsoLater: true,
  next: ['forming', 'bootstrapping', 'degraded', 'reconfiguring', 'serving'],
  judge: (view, nodes) => {
    const serves = [...nodes.values()].some(({ state }) => state === 'serving')
    if (view.nodesConfiguration === undefined && !serves) return null
    if (hasLostData(view)) {
      return {
        because: 'the metadata store has lost its data, which only the running nodes still have',
        waitsFor: ['the data of the metadata store to be restored'],
      }
    }
    const asked = [...view.reads].filter(([key]) => !isSilent(nodes.get(key)?.state))
    if (asked.some(([, read]) => read.status === 'collected')) return null
    const refused = asked.some(
      ([key, read]) =>
        read.status === 'unavailable' &&
        failed(read) &&
        (identOf(view, key)?.nodeId != null || lacksMajority(view) || movedIn(view).length > 0),
    )
    if (!refused) return null
    if (movedIn(view).length > 0) {
      return {
        because: 'the metadata servers use the old addresses of each other',
        waitsFor: ['a majority of the metadata servers to be reachable at their old addresses'],
      }
    }
    if (isExternal(view)) {
      return {
        because: 'no node can read the metadata store, which is outside of the cluster',
        waitsFor: ['etcd or the object store to answer'],
      }
    }
    return {
      because: 'no node can read the metadata store',
      waitsFor: ['a majority of the metadata servers to elect a leader'],
    }
  },
  nextSteps: (view, nodes) => [
    ...(hasLostData(view)
      ? [
          { text: 'Do not restart any node.', dangerous: true },
          {
            text: 'Check `metadata-client` in the configuration of the nodes. If it still leads to the original metadata store, restore the data of this store from its disks or a backup.',
            dangerous: true,
          },
        ]
      : []),
    ...stepsForMoved(view),
    ...emptyMembers(view).map(({ key, node }): ActionDraft => ({
      text: `The data directory of ${node} is empty. Stop the node, mount its original data, and start it again.`,
      tasks: ['inspect', 'restart'],
      on: key,
    })),
    ...silentMembers(view, nodes).map(({ key, node, isHostDown }): ActionDraft => ({
      text: `${isHostDown ? `Check whether the metadata server ${node} is running. If not, start it. If it is, restore its network connection.` : `Restart the metadata server ${node}${nodes.get(key)?.state === 'hung' ? ', unless it has just started' : ''}.`}${movedIn(view).length === 0 ? '' : ' If its address has changed too, pass the new one with --address.'}`,
      tasks: ['start', isHostDown ? 'inspect' : 'restart'],
      on: key,
    })),
    ...(view.nodes.some((node) => wasNotAsked(view, node))
      ? ['To check the other metadata servers too, remove --single-address.']
      : []),
    ...(isExternal(view) && !hasLostData(view)
      ? [
          'Check whether etcd or the object store is running, and whether the nodes can reach it. `metadata-client` in their configuration contains its address.',
        ]
      : []),
    'Do not provision again. That would create a second cluster.',
  ],
}

/** The nodes still have nodes_config in their caches, but it is not in the store. */
const hasLostData = ({ nodesConfiguration, absentKeys }: ClusterView): boolean =>
  nodesConfiguration !== undefined && absentKeys.includes('nodes_config')

const isExternal = ({ nodesConfiguration }: ClusterView): boolean =>
  nodesConfiguration !== undefined && hasExternalMetadataStore(nodesConfiguration)

const movedIn = ({ nodesConfiguration, idents, nodes }: ClusterView): readonly MovedNode[] => {
  if (nodesConfiguration === undefined) return []
  const answering = [...idents].flatMap(([key, fact]) =>
    fact.status === 'collected' ? [[key, fact.value] as const] : [],
  )
  return movedNodes(nodesConfiguration, new Map(answering), nodes)
}

/**
 * Tested on 1.8.1: after the old addresses of two of three members were forwarded, all three joined within 8 s under the new ones.
 */
const stepsForMoved = (view: ClusterView): readonly string[] => {
  const moved = movedIn(view)
  return moved.length === 0
    ? []
    : [
        ...moved.map(
          ({ node, oldAddress, newAddress }) =>
            `${view.nameOf(node)} is now at ${newAddress}. Restart it with its old address ${oldAddress}, or forward ${oldAddress} to ${newAddress}.`,
        ),
        'This is only needed for a majority of the metadata servers. After the nodes have joined, they register their new addresses, and the old ones are no longer needed.',
        'To avoid this in the future, advertise DNS names that do not change after a restart, not IP addresses (RESTATE_ADVERTISED_ADDRESS).',
      ]
}

/**
 * Whether the metadata servers that answer are too few for a quorum. After a full stop, the first nodes cannot join again until there is
 * a quorum.
 */
const lacksMajority = ({ metadataServers }: ClusterView): boolean => {
  const known = [...metadataServers.values()].filter(({ status }) => status === 'member')
  return known.length > 0 && known.length <= raftMembers(metadataServers).length / 2
}

/** Errors of the run itself, such as a timeout or a broken port-forward, do not count: they say nothing about the metadata store. */
const failed = ({ error }: UnavailableFact): boolean =>
  !error.code.startsWith(errorGroups.run) && !isGatewayFailure(error)

interface RaftMember {
  readonly key: string
  /** Its name and address. */
  readonly node: string
}

/** Members that wait to be provisioned have no storage marker. Source: `uninitialized.rs`. */
const emptyMembers = (view: ClusterView): readonly RaftMember[] =>
  (view.nodesConfiguration?.nodes ?? [])
    .filter(isMetadataMember)
    .filter(({ id }) => identOf(view, nodeKey(id))?.metadataServerStatus === 'awaiting-provisioning')
    .map(({ id, address }) => ({ key: nodeKey(id), node: nodeAt(view, nodeKey(id), plainAddress(address)) }))

const silentMembers = (
  view: ClusterView,
  nodes: NodeStates,
): readonly (RaftMember & { readonly isHostDown: boolean })[] =>
  (view.nodesConfiguration?.nodes ?? [])
    .filter(isMetadataMember)
    .filter(({ id }) => {
      const state = nodes.get(nodeKey(id))?.state
      const wasLeftOut = view.nodes.some((node) => node.id === id && wasNotAsked(view, node))
      return !wasLeftOut && (state === undefined || isSilent(state))
    })
    .map(({ id, address }) => {
      const ident = factOfNode(view, nodeKey(id))
      return {
        key: nodeKey(id),
        node: nodeAt(view, nodeKey(id), plainAddress(address)),
        isHostDown: ident?.status === 'unavailable' && isHostSilent(ident.error),
      }
    })
