/**
 * Measures the clocks of the nodes from replies that are read anyway. A node has read its clock at some time between the request and the
 * reply, so each reply gives a lower and an upper bound.
 * @packageDocumentation
 */

import { errorRecord } from '@restate-preflight/core'
import type { ClusterStateView, NodeClock } from '@restate-preflight/core/model'
import { rpcs } from '@restate-preflight/wire'
import type { ReceivedAnswer, Reply } from '../transport/reply.ts'
import type { Collection } from './collection.ts'
import type { Contact, NodeReplies } from './contact.ts'

/** Sets the clock of each contact. If clocks differ, imprecise ones are measured again, which takes a second. */
export const readClocks = async (collection: Collection, contacts: readonly Contact[]): Promise<void> => {
  for (const { replies } of contacts) {
    if (replies.ident !== undefined) replies.clock = clockIn(replies.ident, replies.clusterState)
  }
  const clocks = contacts.flatMap(({ replies: { clock } }) => (clock?.ok === true ? [clock.value] : []))
  const { minAheadMs, maxAheadMs } = common(clocks)
  if (minAheadMs - maxAheadMs > stepMs) await Promise.all(contacts.map((own) => refine(own, collection)))
}

/** The clock of a node, from the Date header of a reply and, more precisely, from the view of an admin node. */
export const clockIn = (ident: Reply<unknown>, view: NodeReplies['clusterState']): Reply<NodeClock> => {
  if (!ident.ok) return ident
  const ofView = view?.ok === true ? boundsInView(view) : unbounded
  const value = narrowed(ofView, boundsInHeader(ident))
  if (Number.isFinite(value.maxAheadMs)) return { ...ident, value }
  const error = errorRecord('RP6004', { message: 'the replies of the node do not show its time' })
  return { ok: false, error, askedAt: ident.askedAt, gaveUpAt: ident.readAt }
}

const stepMs = 200

const unbounded: NodeClock = { minAheadMs: -Infinity, maxAheadMs: Infinity }

/** Asks until the second in the header has changed. */
const refine = async ({ session, replies }: Contact, { call, context }: Collection): Promise<void> => {
  for (let waitedMs = 0; waitedMs <= 1_000; waitedMs += stepMs) {
    const { clock } = replies
    if (clock?.ok !== true || clock.value.maxAheadMs - clock.value.minAheadMs <= 1.5 * stepMs) return
    if (waitedMs > 0) await context.sleep(stepMs, call.signal)
    const reply = await session.call(rpcs.getIdent, {}, call)
    if (!reply.ok) return
    replies.clock = { ...clock, value: narrowed(clock.value, boundsInHeader(reply)) }
  }
}

/** The header has whole seconds. */
const boundsInHeader = (reply: ReceivedAnswer<unknown>): NodeClock => {
  const timeMs = Date.parse(reply.date ?? '')
  return Number.isNaN(timeMs) ? unbounded : boundsOf(timeMs, timeMs + 1_000, reply)
}

/**
 * An admin node notes its time for each node that answers, and starts to count the age of its view after the last one. If a node is dead, it
 * may have waited for it in between. Source: `cluster_state_refresher.rs`.
 */
const boundsInView = (reply: ReceivedAnswer<ClusterStateView>): NodeClock => {
  const { nodes, refreshedAgoMs } = reply.value
  const heard = nodes.flatMap((node) =>
    node.state === 'alive' && node.lastHeartbeatAt !== null ? [Date.parse(node.lastHeartbeatAt)] : [],
  )
  if (refreshedAgoMs === null || heard.length === 0) return unbounded
  const timeMs = Math.max(...heard) + refreshedAgoMs
  return boundsOf(timeMs, heard.length === nodes.length ? timeMs : Infinity, reply)
}

/** Each of the times is rounded to a millisecond. */
const roundingMs = 3

const boundsOf = (
  earliestMs: number,
  latestMs: number,
  { readAt, tookMs }: ReceivedAnswer<unknown>,
): NodeClock => ({
  minAheadMs: earliestMs - Date.parse(readAt) - roundingMs,
  maxAheadMs: Math.ceil(latestMs - (Date.parse(readAt) - tookMs)) + roundingMs,
})

/** A header that contradicts what is known is ignored, because a proxy may have written it. */
const narrowed = (known: NodeClock, header: NodeClock): NodeClock => {
  const both = common([known, header])
  return both.minAheadMs <= both.maxAheadMs ? both : known
}

/** The range that all bounds allow. If there is none, its minimum is above its maximum. */
const common = (clocks: readonly NodeClock[]): NodeClock => ({
  minAheadMs: Math.max(...clocks.map(({ minAheadMs }) => minAheadMs)),
  maxAheadMs: Math.min(...clocks.map(({ maxAheadMs }) => maxAheadMs)),
})
