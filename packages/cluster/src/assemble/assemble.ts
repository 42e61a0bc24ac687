import { facts, type Fact, type FactDefinition, type Snapshot } from '@restate-preflight/core'
import { snapshotFormat, snapshotSchemaVersion } from '@restate-preflight/core/host'
import type { AllCollected } from '../collect/admin-readers.ts'
import { putClusterFacts } from './cluster-facts.ts'
import { factOfReply, unavailable } from '../transport/fact-of-reply.ts'
import { mapContactsToNodes } from '../collect/members.ts'
import { factsOfRoles, putNodeFacts, unlessOutOfReach } from './node-facts.ts'

/** Builds the snapshot from the collected data. Pure. */
export const assemble = (collected: AllCollected): Snapshot => {
  const membership = mapContactsToNodes(collected)
  const table: Record<string, Record<string, Fact<unknown>>> = {}
  const put = (fact: FactDefinition<unknown>, subject: string, value: Fact<unknown>) => {
    ;(table[fact.id] ??= {})[subject] = value
  }
  // A fact without subjects was collected, but no node has it.
  for (const fact of factsOfRoles()) if (collected.plan.wants(fact)) table[fact.id] = {}
  for (const { url } of collected.addresses) {
    const contact = collected.contacts.find(({ session }) => session.address.url === url)
    const ident = contact?.replies.ident
    const skipped = collected.skipped.get(url)
    const ofOthers = contact === undefined ? undefined : membership.ofOthers.get(contact)
    if (ofOthers !== undefined) {
      put(facts.addressContact, url, unavailable(ofOthers, collected.startedAt, collected.endedAt))
    } else if (contact !== undefined && ident !== undefined) {
      const value = { node: membership.keyOf(contact) }
      put(
        facts.addressContact,
        url,
        ident.ok
          ? factOfReply({ ...ident, value }, null)
          : unlessOutOfReach(factOfReply(ident, null), value.node, collected),
      )
    } else if (skipped !== undefined) {
      put(facts.addressContact, url, unavailable(skipped, collected.startedAt, collected.endedAt))
    }
  }
  for (const member of membership.members) putNodeFacts(collected, membership, member, put)
  putClusterFacts(collected, membership, put)
  return {
    format: snapshotFormat,
    schemaVersion: snapshotSchemaVersion,
    takenAt: collected.startedAt,
    endedAt: collected.endedAt,
    addresses: collected.addresses.map(({ url }) => url),
    nodes: membership.members.map(({ entry }) => entry),
    facts: table,
    cost: collected.cost,
  }
}
