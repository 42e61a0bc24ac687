import { majority } from '../cluster/quorum.ts'
import { isMetadataMember, plainAddress, type Ident, type NodesConfiguration } from '../model/index.ts'
import { nodeKey, type NodeEntry } from '../snapshot/snapshot.ts'

/** A node that restarted with another address, but could not register it, so the other nodes still use the old one. */
export interface MovedNode {
  readonly node: string
  readonly oldAddress: string
  readonly newAddress: string
}

/**
 * The nodes that prevent a majority in the metadata store because their addresses have changed. Empty if enough members are reachable
 * at their registered addresses, or if no node has moved. A node registers its new address when it joins, which requires the store.
 */
export const movedNodes = (
  { nodes: registered }: NodesConfiguration,
  idents: ReadonlyMap<string, Ident>,
  nodes: readonly Pick<NodeEntry, 'key' | 'address'>[],
): readonly MovedNode[] => {
  const members = registered.filter(isMetadataMember)
  const moved = members.flatMap(({ id, address }): readonly MovedNode[] => {
    const node = nodeKey(id)
    const ident = idents.get(node)
    const oldAddress = plainAddress(address)
    if (ident?.nodeId !== null) return []
    const newAddress = nodes.find(({ key }) => key === node)?.address ?? 'unknown'
    // A node that answers at its old address has not moved, even if it advertises another one.
    const isFound = [newAddress, ...ident.advertisedAddresses].map(plainAddress).includes(oldAddress)
    return isFound ? [] : [{ node, oldAddress, newAddress }]
  })
  const found = members.filter(
    ({ id }) => idents.has(nodeKey(id)) && !moved.some(({ node }) => node === nodeKey(id)),
  )
  return found.length < majority(members.length) ? moved : []
}
