import {
  errorRecord,
  facts,
  nodeName,
  nodeNames,
  type AdvertisedContact,
  type ErrorRecord,
  type Fact,
  type FactDefinition,
  type UnavailableFact,
} from '@restate-preflight/core'
import { errorCodes, hasCode } from '@restate-preflight/core/host'
import type { MetadataValue, NodesConfiguration } from '@restate-preflight/core/model'
import type { Collected } from '../collect/collected.ts'
import type { NodeReplies } from '../collect/contact.ts'
import type { Reply } from '../transport/reply.ts'
import { digestOf, factOfReply, unavailable, undecodable } from '../transport/fact-of-reply.ts'
import type { SnapshotMember, SnapshotMembers } from '../collect/members.ts'

type Put = (fact: FactDefinition<unknown>, subject: string, value: Fact<unknown>) => void

/** The facts that a node reports about itself, and which node answers on its advertised address. */
export const putNodeFacts = (
  collected: Collected,
  membership: Pick<SnapshotMembers, 'members' | 'ofOthers'>,
  member: SnapshotMember,
  put: Put,
): void => {
  const { entry, contact } = member
  const key = entry.key
  for (const { fact, role, read } of nodeFacts) {
    if (!collected.plan.wants(fact)) continue
    const reply =
      contact === null ? undefined : unlessOutOfReach(read(contact.replies, key, entry.name), key, collected)
    if (reply !== undefined) {
      if (!isAbsent(reply, role, member)) put(fact, key, reply)
    } else if (hasRole(role, member) !== false) {
      const { startedAt, endedAt } = collected
      put(fact, key, unavailable(reasonOf(collected, membership, member), startedAt, endedAt))
    }
  }
  if (member.registered !== null && collected.plan.wants(facts.advertised)) {
    put(facts.advertised, key, advertisedFact(collected, membership, member))
  }
}

/** If the cluster can reach a node, a failed connection from this machine is not a fact about the node. */
export const unlessOutOfReach = <F extends Fact<unknown> | undefined>(
  fact: F,
  key: string,
  { outOfReach }: Collected,
): F | UnavailableFact => {
  const error = outOfReach.get(key)
  return error === undefined || fact?.status !== 'unavailable' ? fact : { ...fact, error }
}

interface NodeFact {
  readonly fact: FactDefinition<unknown>
  /** Only nodes with this role have the fact. */
  readonly role: 'metadata-server' | 'admin' | null
  /** Undefined if it was not requested. */
  readonly read: (replies: NodeReplies, key: string, name: string | null) => Fact<unknown> | undefined
}

/** Facts that only nodes with a certain role have. */
export const factsOfRoles = (): readonly FactDefinition<unknown>[] =>
  nodeFacts.filter(({ role }) => role !== null).map(({ fact }) => fact)

const nodeFacts: readonly NodeFact[] = [
  { fact: facts.ident, role: null, read: ({ ident }, key) => plain(ident, key) },
  {
    fact: facts.cachedNodesConfiguration,
    role: null,
    read: ({ cachedNodes }, key) => cached(cachedNodes, key),
  },
  {
    fact: facts.cachedPartitionTable,
    role: null,
    read: ({ cachedPartitionTable }, key) => cached(cachedPartitionTable, key),
  },
  { fact: facts.cachedLogs, role: null, read: ({ cachedLogs }, key) => cached(cachedLogs, key) },
  { fact: facts.cachedRegistry, role: null, read: ({ cachedRegistry }, key) => cached(cachedRegistry, key) },
  {
    fact: facts.fingerprint,
    role: null,
    read: ({ cachedNodes, linearizableRead }, key, name) =>
      fingerprint(
        cachedNodes?.ok === false ? (linearizableRead ?? cachedNodes) : (cachedNodes ?? linearizableRead),
        key,
        name,
      ),
  },
  {
    fact: facts.metadataServer,
    role: 'metadata-server',
    read: ({ metadataServer }, key) => plain(metadataServer, key),
  },
  { fact: facts.clusterState, role: 'admin', read: ({ clusterState }, key) => plain(clusterState, key) },
  {
    fact: facts.linearizableRead,
    role: null,
    read: ({ linearizableRead }, key) => linearizable(linearizableRead, key),
  },
  { fact: facts.metrics, role: null, read: ({ metrics }, key) => plain(metrics, key) },
  { fact: facts.clock, role: null, read: ({ clock }, key) => plain(clock, key) },
  { fact: facts.gossip, role: 'admin', read: ({ gossip }, key) => plain(gossip, key) },
]

const plain = <T>(reply: Reply<T> | undefined, key: string): Fact<T> | undefined =>
  reply === undefined ? undefined : factOfReply(reply, key)

const cached = <T extends { readonly version: number }>(
  reply: Reply<MetadataValue<T>> | undefined,
  key: string,
): Fact<unknown> | undefined => {
  if (reply?.ok !== true) return plain(reply, key)
  return factOfReply({ ...reply, value: digestOf(reply.value) }, key)
}

const fingerprint = (
  reply: Reply<MetadataValue<NodesConfiguration> | null> | undefined,
  key: string,
  name: string | null,
): Fact<unknown> | undefined => {
  if (reply?.ok !== true) return plain(reply, key)
  const body = reply.value?.body
  if (body?.ok === false)
    return unavailable(
      undecodable(`the nodes_config that ${nodeName({ id: key, name })} uses`, body),
      reply.askedAt,
      reply.readAt,
    )
  const configuration = body?.value
  // An unprovisioned node caches a placeholder of version 0.
  const value =
    configuration === undefined || configuration.version === 0 ? null : configuration.clusterFingerprint
  return factOfReply({ ...reply, value }, key)
}

const linearizable = (
  reply: Reply<MetadataValue<NodesConfiguration> | null> | undefined,
  key: string,
): Fact<unknown> | undefined => {
  if (reply?.ok !== true) return plain(reply, key)
  const stored = reply.value
  return factOfReply(
    {
      ...reply,
      value: {
        version: stored?.version ?? null,
        clusterFingerprint: stored?.body.ok === true ? stored.body.value.clusterFingerprint : null,
        tookMs: reply.tookMs,
      },
    },
    key,
  )
}

/** If a node without the role answers, the fact is absent, not unavailable. */
const isAbsent = (fact: Fact<unknown>, role: NodeFact['role'], member: SnapshotMember): boolean =>
  fact.status === 'unavailable' &&
  fact.error.code === errorCodes.notImplemented &&
  hasRole(role, member) === false

const hasRole = (role: NodeFact['role'], { contact, registered }: SnapshotMember): boolean | undefined => {
  if (role === null) return true
  const ident = contact?.replies.ident
  const roles = ident?.ok === true ? ident.value.roles : registered?.roles
  return roles?.includes(role)
}

/** Why no facts of a registered node were read. */
const reasonOf = (
  collected: Collected,
  { members, ofOthers }: Pick<SnapshotMembers, 'members' | 'ofOthers'>,
  { entry, contact, advertised }: SnapshotMember,
): ErrorRecord => {
  const failed = contact?.replies.ident
  if (failed?.ok === false) return failed.error
  const outOfReach = collected.outOfReach.get(entry.key)
  if (outOfReach !== undefined) return outOfReach
  const taken = advertised === null ? undefined : ofOthers.get(advertised)
  if (taken !== undefined) return taken
  const known = collected.skipped.get(entry.address)
  if (known !== undefined) return known
  const nameOf = nodeNames(members.map((member) => member.entry))
  const node = nameOf(entry.key)
  if (collected.singleAddress) {
    return errorRecord('RP6005', {
      target: entry.key,
      message: `${node} was skipped because of --single-address`,
    })
  }
  const other = advertised?.replies.ident
  const who = other?.ok === true ? other.value.nodeId : null
  return errorRecord('RP6004', {
    target: entry.key,
    message:
      who === null
        ? `${node} could not be read: ${entry.address} is not a network address`
        : `${node} could not be read: ${nameOf(who.id)} answers at its address ${entry.address}`,
  })
}

const advertisedFact = (
  collected: Collected,
  membership: Pick<SnapshotMembers, 'members' | 'ofOthers'>,
  member: SnapshotMember,
): Fact<unknown> => {
  const { advertised, entry } = member
  const ident = advertised?.replies.ident
  if (advertised === null || ident === undefined || membership.ofOthers.has(advertised)) {
    return unavailable(
      reasonOf(collected, membership, { ...member, contact: null }),
      collected.startedAt,
      collected.endedAt,
    )
  }
  if (!ident.ok) {
    const failure = factOfReply(ident, null)
    // No other node accepts such a certificate either, as soon as its open connections end.
    return hasCode(ident.error, errorCodes.certificateForAnotherHost, errorCodes.certificateOutOfDate)
      ? failure
      : unlessOutOfReach(failure, entry.key, collected)
  }
  const { address, certificate } = advertised.session
  const value: AdvertisedContact = {
    address: address.url,
    nodeId: ident.value.nodeId,
    ...(certificate && {
      certificate: { validFrom: certificate.validFrom, validTo: certificate.validTo },
    }),
  }
  return factOfReply({ ...ident, value }, entry.key)
}
