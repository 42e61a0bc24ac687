import { instantOf } from '@restate-preflight/core/host'
import {
  describeChange,
  type HistoryEvent,
  type HistoryEventKind,
  type MetadataEvent,
} from '@restate-preflight/engine'
import { parseRegistration } from '../rules/call-observations.ts'
import { eventValue } from '../rules/observations.ts'
import type { Period, PeriodKind } from '../rules/period.ts'
import { parsed } from '../rules/pack.ts'

/** An event with the time of the first run that showed it, instead of the ID. */
export type TimedEvent = Omit<HistoryEvent, 'run'> & { readonly runAt: number }

/**
 * The events in the given periods, in the order in which they began: states other than `serving`, outages, findings, deployments that were
 * registered after `from`, and changes of everything else. What only repeats an event of the same run is left out: a finding about a node
 * whose state has changed, and an outage that the state of the cluster names.
 */
export const eventsOf = (periods: readonly Period[], from: number): readonly TimedEvent[] => {
  const latest = new Map<string, Period>()
  const troubled = new Set<string>()
  const events: TimedEvent[] = []
  const registeredAt = new Map(registrationsIn(periods, 0).map(({ value, since }) => [value, since]))
  for (const period of periods.toSorted(byStartAndKind)) {
    const { kind, subject, value, since } = period
    if (kind === 'services' || kind === 'deployment' || kind === 'routine') continue
    const before = latest.get(`${kind} ${subject}`)
    latest.set(`${kind} ${subject}`, period)
    if (kind === 'cluster' || kind === 'node') {
      if (value === 'serving') continue
      troubled.add(`${nodeOf(period) ?? outageOfState[value]} ${since}`)
      events.push(eventOf(kind, period, value))
    } else if (kind === 'metadata') {
      events.push(...changeIn(period).map((event) => dateByRegistration(event, registeredAt)))
    } else if (kind === 'outage') {
      if (!troubled.has(`${subject} ${since}`)) events.push(eventOf(kind, period, period.label))
    } else if (kind === 'finding') {
      const node = nodeOf(period)
      const isKnown = node !== null && troubled.has(`${node} ${since}`)
      const shown = value === eventValue ? { ...period, until: since, ended: since } : period
      if (period.label !== '' && !isKnown) events.push(eventOf(kind, shown, period.label))
    } else if (before !== undefined && before.value !== value) {
      events.push({ ...eventOf(kind, period, value), before: before.value })
    }
  }
  return [...mergedFindings(dropRestartsOfUpgrades(events)), ...registrationsIn(periods, from)].toSorted(
    (a, b) => Date.parse(a.since) - Date.parse(b.since),
  )
}

/** The registrations after `from`. One that the clock of the server dates after the first run that showed it gets the time of that run. */
export const registrationsIn = (periods: readonly Period[], from: number): readonly TimedEvent[] =>
  [
    ...Map.groupBy(
      periods.filter(({ kind }) => kind === 'deployment'),
      ({ subject }) => subject,
    ).values(),
  ]
    .flatMap((same) => same.slice(0, 1))
    .flatMap((period) => {
      const registration = parseRegistration(period)
      const at = Math.min(Date.parse(registration?.registeredAt ?? ''), period.since)
      if (registration === null || at <= from) return []
      const event = eventOf(
        'deployment',
        { ...period, began: at, since: at, until: at, ended: at },
        registration.deployment,
      )
      return [{ ...event, registration, runAt: period.since }]
    })

/** The event of a period of the kind `metadata`; none if it is damaged. */
export const changeIn = (period: Period): readonly TimedEvent[] => {
  const change = parsed<MetadataEvent>(period.value)
  if (change === null) return []
  return [{ ...eventOf('metadata', period, describeChange(change)), node: null, change }]
}

/** Other changes only have the time of the run that saw them. */
const dateByRegistration = (event: TimedEvent, registeredAt: ReadonlyMap<string, string>): TimedEvent => {
  const at = event.change?.what === 'release' ? registeredAt.get(event.change.subject) : undefined
  return at === undefined ? event : { ...event, since: at, lastSeenAt: at, until: at }
}

/** The keys of the outages that a state of the cluster already names. */
const outageOfState: Readonly<Record<string, string>> = {
  split: 'cluster',
  unprovisioned: 'cluster',
  provisioning: 'cluster',
  forming: 'cluster',
  bootstrapping: 'cluster',
  'metadata-unavailable': 'metadata',
}

const kinds: readonly PeriodKind[] = [
  'fingerprint',
  'cluster',
  'node',
  'process',
  'version',
  'metadata-leader',
  'metadata',
  'outage',
  'finding',
]

const byStartAndKind = (a: Period, b: Period): number =>
  a.since - b.since || kinds.indexOf(a.kind) - kinds.indexOf(b.kind)

const eventOf = (kind: HistoryEventKind, period: Period, value: string): TimedEvent => ({
  kind,
  node: nodeOf(period),
  value,
  before: null,
  since: instantOf(period.began),
  lastSeenAt: instantOf(period.until),
  until: period.ended === null ? null : instantOf(period.ended),
  runAt: period.since,
})

const nodeOf = ({ kind, subject }: Period): string | null => {
  if (kind === 'finding') return / (N\d+)$/.exec(subject)?.[1] ?? null
  return subject === '' || kind === 'outage' || kind === 'deployment' ? null : subject
}

/** An upgrade includes one restart. */
const dropRestartsOfUpgrades = (events: readonly TimedEvent[]): readonly TimedEvent[] => {
  const upgrades = new Set(
    events.filter(({ kind }) => kind === 'version').map(({ node, since }) => `${node} ${since}`),
  )
  return events.filter(
    ({ kind, node, since, value, before }) =>
      kind !== 'process' || !upgrades.has(`${node} ${since}`) || Number(value) - Number(before) > 1,
  )
}

/** Whether a change of the metadata is also an event of another kind. Earlier versions recorded the parts of a release one by one. */
export const hasOwnEvent = ({ change }: TimedEvent): boolean => {
  if (change === undefined) return false
  const { what, before } = change
  if (['release', 'revision', 'Restate'].includes(what)) return true
  if (what === 'generation') return Number(change.after) > Number(before)
  return before === null && (what === 'deployment' || what === 'service')
}

/** A finding about several nodes has a period for each of them. */
const mergedFindings = (events: readonly TimedEvent[]): readonly TimedEvent[] => [
  ...new Map(
    events.map((event) => [
      ['finding', 'outage', 'metadata'].includes(event.kind)
        ? `${event.since} ${event.value}`
        : `${event.since} ${event.kind} ${event.node}`,
      event,
    ]),
  ).values(),
]
