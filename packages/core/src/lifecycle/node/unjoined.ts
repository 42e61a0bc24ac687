import { hasExternalMetadataStore } from '../../metadata/metadata-store.ts'
import type { NodeEntry } from '../../snapshot/snapshot.ts'
import { identOf, secondsSince, type ClusterView } from '../cluster-view.ts'
import { errorCodes } from '../../error/catalogue.ts'

/** A node usually joins within a second. If it takes longer than this, something prevents it. */
const joinGraceSeconds = 10

/** What is known about a node that answers but has no node ID yet. */
export interface Unjoined {
  /** Why its cluster exists, so that the node only has to join; null if this is unknown. */
  readonly readsItsCluster: string | null
  /** Whether its metadata store or its metadata server is waiting to be provisioned. */
  readonly waits: boolean
  /** A node with the same cluster name that has joined, if there is one. */
  readonly joinedPeer: { readonly key: string; readonly clusterName: string } | null
  /** Whether it had enough time to find the cluster of this node. */
  readonly hadTime: boolean
}

/** Null if the node does not answer or has joined. */
export const unjoinedOf = (view: ClusterView, node: NodeEntry): Unjoined | null => {
  const ident = identOf(view, node.key)
  if (ident === undefined || ident.nodeId !== null) return null
  const read = view.reads.get(node.key)
  const peer = view.nodes.find(({ key }) => key !== node.key && hasJoined(view, key, ident.clusterName))
  const isServer = ident.metadataServerStatus === 'member' || ident.metadataServerStatus === 'standby'
  return {
    readsItsCluster:
      read?.status === 'collected' && read.value.version !== null
        ? 'it can read the cluster metadata, but has not joined the cluster yet'
        : isServer
          ? `the status of its metadata server is ${ident.metadataServerStatus}, but the node has not joined the cluster yet`
          : null,
    waits:
      ident.metadataServerStatus === 'awaiting-provisioning' ||
      (read?.status === 'unavailable' && read.error.code === errorCodes.storeNotProvisioned) ||
      // An external store needs no provisioning, so it can be read, but is empty.
      (read?.status === 'collected' &&
        read.value.version === null &&
        hasExternalMetadataStore({ nodes: [ident] })),
    joinedPeer: peer === undefined ? null : { key: peer.key, clusterName: ident.clusterName },
    hadTime:
      secondsSince(view, view.nodesConfiguration?.modifiedAt) >= joinGraceSeconds &&
      ident.ageSeconds >= joinGraceSeconds,
  }
}

const hasJoined = (view: ClusterView, key: string, clusterName: string): boolean => {
  const ident = identOf(view, key)
  return ident !== undefined && ident.nodeId !== null && ident.clusterName === clusterName
}
