import { facts } from '../facts/facts.ts'
import { plainAddress } from '../model/index.ts'
import { factOf, type Snapshot, valuesOf } from '../snapshot/snapshot.ts'
import { errorCodes } from '../error/catalogue.ts'

/** The nodes that cannot join, because they get no connection to the metadata server at their own advertised address. */
export const cutOffFromThemselves = (
  snapshot: Snapshot,
): readonly { readonly node: string; readonly address: string }[] =>
  [...valuesOf(snapshot, facts.ident)].flatMap(([node, { nodeId, advertisedAddresses }]) => {
    const read = factOf(snapshot, facts.linearizableRead, node)
    if (nodeId !== null || read.status === 'collected' || read.error.code !== errorCodes.peerUnreachable)
      return []
    const address = plainAddress(read.error.peer ?? '')
    return advertisedAddresses.map(plainAddress).includes(address) ? [{ node, address }] : []
  })
