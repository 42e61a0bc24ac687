import type { HistoryEvent, HistoryEventKind } from '@restate-preflight/engine'
import type { Period } from '../rules/observations.ts'

/** An event without its run. */
export type Change = Omit<HistoryEvent, 'run'>

/**
 * The events in the given periods, in the order in which they began: states other than `serving`, findings, and changes of everything
 * else. A finding about a node that began together with such a state of the node is left out, because both are the same problem.
 */
export const eventsOf = (periods: readonly Period[]): readonly Change[] => {
  const latest = new Map<string, Period>()
  const troubled = new Set<string>()
  const events: Change[] = []
  for (const period of periods.toSorted(byStartAndKind)) {
    const { kind, subject, value, since } = period
    const before = latest.get(`${kind} ${subject}`)
    latest.set(`${kind} ${subject}`, period)
    if (kind === 'cluster' || kind === 'node') {
      if (value === 'serving') continue
      troubled.add(`${nodeOf(period)} ${since}`)
      events.push(eventOf(period, value))
    } else if (kind === 'finding') {
      const node = nodeOf(period)
      const isKnown = node !== null && troubled.has(`${node} ${since}`)
      if (period.label !== '' && !isKnown) events.push(eventOf(period, period.label))
    } else if (before !== undefined && before.value !== value) {
      events.push({ ...eventOf(period, value), before: before.value })
    }
  }
  return mergedFindings(events)
}

const kinds: readonly HistoryEventKind[] = [
  'fingerprint',
  'cluster',
  'node',
  'process',
  'version',
  'metadata-leader',
  'finding',
]

const byStartAndKind = (a: Period, b: Period): number =>
  a.since - b.since || kinds.indexOf(a.kind) - kinds.indexOf(b.kind)

const eventOf = (period: Period, value: string): Change => ({
  kind: period.kind,
  node: nodeOf(period),
  value,
  before: null,
  since: instant(period.since),
  lastSeenAt: instant(period.until),
  until: period.ended === null ? null : instant(period.ended),
})

const nodeOf = ({ kind, subject }: Period): string | null =>
  kind === 'finding' ? (/ (N\d+)$/.exec(subject)?.[1] ?? null) : subject === '' ? null : subject

/** A finding about several nodes has a period for each of them. */
const mergedFindings = (events: readonly Change[]): readonly Change[] => [
  ...new Map(
    events.map((event) => [
      event.kind === 'finding'
        ? `${event.since} ${event.value}`
        : `${event.since} ${event.kind} ${event.node}`,
      event,
    ]),
  ).values(),
]

export const instant = (ms: number): string => new Date(ms).toISOString()
