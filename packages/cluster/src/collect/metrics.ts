import { errorRecord, facts } from '@restate-preflight/core'
import type { NodeMetrics } from '@restate-preflight/core/model'
import type { SnapshotMembers } from './members.ts'
import { needsWriteCounts } from './write-counts.ts'
import { nodeMetricsOf } from '../metrics/node-metrics.ts'
import type { Reply } from '../transport/reply.ts'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'
import { nodeNameIn } from './names.ts'
import { inactiveReplicas } from './crashing-replicas.ts'

type Asking = Pick<Collection, 'call'>

/** Fetches the metrics of a node, and notes which node they are from. */
export const readMetrics = async (contact: Contact, { call }: Asking): Promise<Reply<NodeMetrics>> => {
  const reply = await contact.session.metrics(call)
  contact.metricsFrom = nodeNameIn(reply)
  return nodeMetricsOf(reply, contact.session.address.url)
}

/** Fetches the metrics that turn out to be needed or wrong once the members of the cluster are known. */
export const completeMetrics = async (
  collection: Pick<Collection, 'call' | 'context'>,
  membership: Pick<SnapshotMembers, 'members'>,
  hasMovedOut: boolean,
): Promise<void> => {
  const { plan } = collection.context
  const needsAll = plan.wants(facts.writeCounts) && needsWriteCounts(membership, hasMovedOut)
  const inactive = plan.wants(facts.crashingReplicas) ? inactiveReplicas(membership) : undefined
  await Promise.all(
    membership.members.map(async ({ entry, contact }) => {
      if (contact?.replies.ident?.ok === true && (needsAll || inactive?.has(entry.id) === true))
        contact.replies.metrics ??= await readMetrics(contact, collection)
    }),
  )
  await correctMetrics(collection, membership)
}

const maxReads = 10

/**
 * Fetches metrics again that are from another node than all other replies. Each request for metrics has its own connection, and a load balancer can route each connection to a different node.
 */
const correctMetrics = async (
  collection: Asking,
  { members }: Pick<SnapshotMembers, 'members'>,
): Promise<void> => {
  await Promise.all(
    members.map(async ({ contact, registered }) => {
      if (contact === null || registered === null) return
      const isFromOther = () => contact.metricsFrom !== undefined && contact.metricsFrom !== registered.name
      for (let reads = 1; isFromOther() && reads < maxReads; reads++)
        contact.replies.metrics = await readMetrics(contact, collection)
      const { metrics } = contact.replies
      if (!isFromOther() || metrics?.ok !== true) return
      const { url } = contact.session.address
      const error = errorRecord('RP6004', {
        target: url,
        message: `${url} reaches several nodes, and none of ${maxReads} requests returned the metrics of ${registered.name}`,
        layers: [url, 'GET /metrics'],
      })
      contact.replies.metrics = { ok: false, error, askedAt: metrics.askedAt, gaveUpAt: metrics.readAt }
    }),
  )
}
