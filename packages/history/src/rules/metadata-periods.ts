/**
 * A change of the metadata is a period without a length or a value, which earlier releases ignore.
 * @packageDocumentation
 */

import type { Snapshot } from '@restate-preflight/core'
import { comparedFacts, metadataEvents } from '@restate-preflight/engine'
import type { Period } from './period.ts'

/** The snapshot of the last run, with the last known values of the metadata that it did not read. */
export interface LatestSnapshot extends Snapshot {
  readonly unreadMetadata?: Snapshot['facts']
}

/** The changes since the last run, and the snapshot that the next run is compared with. A change during an outage shows once it is over. */
export const followMetadata = (
  latest: LatestSnapshot | null,
  snapshot: Snapshot,
  at: number,
): { readonly periods: readonly Period[]; readonly next: LatestSnapshot } => {
  if (latest === null || latest.takenAt > snapshot.takenAt) return { periods: [], next: snapshot }
  const before = completed(latest)
  const next = { ...snapshot, unreadMetadata: unreadIn(snapshot, before) }
  const { events, routine } = metadataEvents(before, completed(next))
  const moment = { value: '', since: at, until: at, ended: at }
  const periods = events.map((event, index): Period => ({
    ...moment,
    kind: 'metadata',
    subject: String(index).padStart(6, '0'),
    label: JSON.stringify(event),
  }))
  if (routine > 0) periods.push({ ...moment, kind: 'routine', subject: '', label: String(routine) })
  return { periods, next }
}

const completed = ({ unreadMetadata = {}, ...snapshot }: LatestSnapshot): Snapshot => ({
  ...snapshot,
  facts: Object.fromEntries(
    comparedFacts.map((id) => [id, { ...snapshot.facts[id], ...unreadMetadata[id] }]),
  ),
})

const unreadIn = (snapshot: Snapshot, before: Snapshot): Snapshot['facts'] =>
  Object.fromEntries(
    comparedFacts.map((id) => {
      const unread = Object.entries(before.facts[id] ?? {}).filter(
        ([subject, { status }]) =>
          status === 'collected' && snapshot.facts[id]?.[subject]?.status !== 'collected',
      )
      return [id, Object.fromEntries(unread)]
    }),
  )
