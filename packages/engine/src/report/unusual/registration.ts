/**
 * Clues from comparing a node with nodes_config.
 * @packageDocumentation
 */

import { agree, facts, list, nodeKey, preflight, valueOf } from '@restate-preflight/core'
import { isLeaving } from '@restate-preflight/core/helpers'
import { isDrained, listNodes, partsOf } from '@restate-preflight/core/host'
import { plainAddress } from '@restate-preflight/core/model'
import type { Clue, ClueSearch } from './clue.ts'

/** Restate knows a node by its name. Under another name, it gets a higher ID and an empty folder, and the old entry keeps the address. */
export const sharedAddresses = ({ snapshot, registered, nodes, nameOf }: ClueSearch): readonly Clue[] =>
  nodes.flatMap(({ id, name, address }): readonly Clue[] => {
    const answers = (node: number) => valueOf(snapshot, facts.ident, nodeKey(node)) !== undefined
    const holder = registered.find(
      (other) => plainAddress(other.address) === plainAddress(address) && answers(other.id),
    )
    if (holder === undefined || answers(id)) return []
    const details = `${nameOf(holder.id)} has registered with the address of ${nameOf(id)}.`
    if (holder.id < id) {
      const text = `If ${name} was only another name of ${holder.name}, remove its entry. For the steps:`
      return [{ details, steps: [{ text, command: preflight('can-i', 'remove', nodeKey(id)) }] }]
    }
    return [
      {
        details,
        steps: [
          {
            text: `If ${holder.name} is the same machine under a new name, restore the name: set \`node-name\` (RESTATE_NODE_NAME) to ${name}. The default is the host name, and the data is in the folder with the old name. Before you restart it, check that the cluster can do without ${holder.name}:`,
            command: preflight('can-i', 'stop', nodeKey(holder.id)),
            tasks: ['stop'],
          },
        ],
      },
    ]
  })

/** A process that has not joined, or that another one has replaced, can differ from its entry. */
export const unregisteredChanges = ({ snapshot, nodes, nameOf }: ClueSearch): readonly Clue[] =>
  nodes.flatMap(({ id, address, roles }) => {
    const ident = valueOf(snapshot, facts.ident, nodeKey(id))
    if (ident === undefined) return []
    const advertised = ident.advertisedAddresses.map(plainAddress)
    const hasMoved = advertised.length > 0 && !advertised.includes(plainAddress(address))
    const hasOtherRoles =
      ident.roles.length > 0 && new Set(ident.roles).symmetricDifference(new Set(roles)).size > 0
    return [
      ...(hasMoved
        ? [
            `${nameOf(id)} is registered at ${plainAddress(address)}, but the process that answers does not advertise this address.`,
          ]
        : []),
      ...(hasOtherRoles
        ? [`${nameOf(id)} runs as ${list(ident.roles)}, but is registered as ${list(roles)}.`]
        : []),
    ].map((details) => ({ details }))
  })

/** After a migration, a node with its old settings exits, and keeps the roles that it has registered for the migration. */
export const leftInOldStore = ({ finding, snapshot, nodes, nameOf }: ClueSearch): readonly Clue[] => {
  const hasMovedOut = valueOf(snapshot, facts.nodesConfiguration)?.hasMovedOut === true
  const left = nodes.filter(({ roles }) => roles.includes('metadata-server')).map(({ id }) => id)
  if (!hasMovedOut || finding.message !== 'no-answer' || left.length === 0) return []
  const names = listNodes(left, nameOf)
  return [
    {
      details: `The other nodes use an external metadata store, but ${names} still ${agree(left.length, 'has', 'have')} the role metadata-server.`,
      steps: [
        `First give ${names} the \`metadata-client\` settings of the other nodes, and remove that role. A node with the old settings exits.`,
      ],
    },
  ]
}

/** Restate's procedure stops a node after it was emptied, and before its entry is removed. */
export const emptiedNodes = ({
  finding,
  snapshot,
  lifecycle,
  nodes,
  nameOf,
}: ClueSearch): readonly Clue[] => {
  if (finding.message !== 'no-answer') return []
  const parts = partsOf(snapshot, lifecycle)
  if ('unread' in parts) return []
  const ids = nodes
    .filter((node) => isLeaving(node) || node.storageState === 'read-only')
    .map(({ id }) => id)
    .filter((id) => isDrained(parts, id))
  if (ids.length === 0) return []
  const others = nodes.map(({ id }) => id).filter((id) => !ids.includes(id))
  return [
    {
      details: `Nothing is left on ${listNodes(ids, nameOf)}, so remove ${agree(ids.length, 'it', 'them')} from the cluster.`,
      impact:
        others.length === 0
          ? 'No copy of a partition, a log or the metadata is missing.'
          : `Only the copies on ${listNodes(others, nameOf)} are missing.`,
    },
  ]
}
