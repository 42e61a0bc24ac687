/**
 * Follows from run to run whether the events that Restate reads from Kafka become calls.
 * @packageDocumentation
 */

import { retentionMsOf } from '../calls/retention.ts'
import type { EventCounter, SubscriptionProgress } from '../facts/earlier-run-facts.ts'
import { facts } from '../facts/facts.ts'
import type { Instant, Subscription } from '../model/index.ts'
import { type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'

/** Consumers commit their offsets every 5 s by default, and read the later events again after a restart or a rebalance. */
const commitMs = 10_000

/** Daily runs are not exactly as far apart as the default retention. Restate deletes calls only once an hour. */
const retentionSlack = 1.01

/** The progress of each subscription up to this snapshot; undefined if there is none to follow. */
export const followSubscriptions = (
  snapshot: Snapshot,
  before: readonly SubscriptionProgress[] | undefined,
): readonly SubscriptionProgress[] | undefined => {
  const subscriptions = valueOf(snapshot, facts.subscriptions)
  const calls = valueOf(snapshot, facts.invocations)
  if (subscriptions === undefined || calls === undefined) return before
  // A sample can miss the new calls of a subscription.
  if (subscriptions.length === 0 || calls.isSample === true) return undefined
  const known = new Map(before?.map((one) => [one.id, one]))
  const newest = new Map(calls.newestDeliveries?.map((one) => [one.subscription, one.createdAt]))
  return subscriptions.map((one) => advance(one, known.get(one.id), newest.get(one.id), snapshot))
}

const advance = (
  subscription: Subscription,
  before: SubscriptionProgress | undefined,
  newestAt: Instant | undefined,
  snapshot: Snapshot,
): SubscriptionProgress => {
  const { id } = subscription
  const hasNewCall = newestAt !== undefined && newestAt > (before?.lastCallAt ?? '')
  const lastCallAt = hasNewCall ? newestAt : (before?.lastCallAt ?? null)
  const last = hasNewCall || before === undefined ? { id, lastCallAt, events: 0, intervals: 0 } : before
  if (valuesOf(snapshot, facts.metrics).size === 0 || hasJustDelivered(lastCallAt, snapshot)) return last

  const counted = { at: snapshot.takenAt, counters: readCounters(id, snapshot) }
  if (last.counted === undefined) return { ...last, counted }
  const intervalMs = Date.parse(counted.at) - Date.parse(last.counted.at)
  const areCallsRetained = intervalMs <= findRetentionMs(subscription, snapshot) * retentionSlack
  const events = countNewEvents(counted.counters, last.counted.counters, intervalMs, snapshot)
  if (events === 0 || !areCallsRetained) return { ...last, counted }
  return { ...last, counted, events: last.events + events, intervals: last.intervals + 1 }
}

/** The counters may then lack the event of this call, because they are not read at the same moment as the calls. */
const hasJustDelivered = (lastCallAt: Instant | null, snapshot: Snapshot): boolean => {
  if (lastCallAt === null) return false
  const now = valueOf(snapshot, facts.invocations)?.now ?? snapshot.endedAt
  const readMs = Date.parse(snapshot.endedAt) - Date.parse(snapshot.takenAt)
  return Date.parse(now) - Date.parse(lastCallAt) < commitMs + readMs
}

const readCounters = (id: string, snapshot: Snapshot): readonly EventCounter[] => {
  const counters: EventCounter[] = []
  for (const [node, { kafkaEvents }] of valuesOf(snapshot, facts.metrics)) {
    const events = kafkaEvents?.find(({ subscription }) => subscription === id)?.count
    const generation = valueOf(snapshot, facts.ident, node)?.nodeId?.generation
    if (events !== undefined && generation !== undefined) counters.push({ node, generation, events })
  }
  return counters
}

/** A counter without an earlier value only counts if its process has started in the interval. */
const countNewEvents = (
  counters: readonly EventCounter[],
  earlier: readonly EventCounter[],
  intervalMs: number,
  snapshot: Snapshot,
): number => {
  let sum = 0
  for (const { node, generation, events } of counters) {
    const same = earlier.find((one) => one.node === node && one.generation === generation)
    const ageSeconds = valueOf(snapshot, facts.ident, node)?.ageSeconds ?? Infinity
    if (same !== undefined) sum += Math.max(events - same.events, 0)
    else if (ageSeconds * 1_000 < intervalMs) sum += events
  }
  return sum
}

/** How long Restate keeps an ended call of this subscription; 0 if that is not known. */
const findRetentionMs = ({ service, handler }: Subscription, snapshot: Snapshot): number => {
  const sink = valueOf(snapshot, facts.services)?.find(({ name }) => name === service)
  const own = sink?.handlers.find(({ name }) => name === handler)
  return sink === undefined || own === undefined ? 0 : retentionMsOf(sink, own)
}
