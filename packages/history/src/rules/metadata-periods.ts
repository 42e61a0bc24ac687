/**
 * A change of the metadata is a period without a length, whose value is the change as JSON.
 * @packageDocumentation
 */

import type { Snapshot } from '@restate-preflight/core'
import { lastReadFacts } from '@restate-preflight/core/host'
import { comparedFacts, metadataEvents } from '@restate-preflight/engine'
import type { Period } from './period.ts'

/** The changes since the last run, and the snapshot that the next run is compared with. A change during an outage shows once it is over. */
export const followMetadata = (
  latest: Snapshot | null,
  snapshot: Snapshot,
  at: number,
): { readonly periods: readonly Period[]; readonly next: Snapshot } => {
  if (latest === null || latest.takenAt > snapshot.takenAt) return { periods: [], next: snapshot }
  const next = { ...snapshot, previous: unreadIn(snapshot, lastReadFacts(latest)) }
  const { events, routine } = metadataEvents(completed(latest), completed(next))
  const moment = { label: '', began: at, since: at, until: at, ended: at }
  const periods = events.map((event, index): Period => ({
    ...moment,
    kind: 'metadata',
    subject: String(index).padStart(6, '0'),
    value: JSON.stringify(event),
  }))
  if (routine > 0) periods.push({ ...moment, kind: 'routine', subject: '', value: String(routine) })
  return { periods, next }
}

const completed = (snapshot: Snapshot): Snapshot => {
  const all = lastReadFacts(snapshot)
  return { ...snapshot, facts: Object.fromEntries(comparedFacts.map((id) => [id, all[id] ?? {}])) }
}

/** The last known values of what a run did not ask for, or could not read. Facts that start with `run.` only describe their own run. */
const unreadIn = ({ facts }: Snapshot, known: Snapshot['facts']): Snapshot['facts'] =>
  Object.fromEntries(
    Object.entries(known).flatMap(([id, bySubject]) => {
      const isListed = facts[id] !== undefined && !comparedFacts.includes(id)
      const unread = Object.entries(bySubject).filter(([subject, { status }]) => {
        const now = facts[id]?.[subject]
        return status === 'collected' && (now === undefined ? !isListed : now.status === 'unavailable')
      })
      return unread.length === 0 || id.startsWith('run.') ? [] : [[id, Object.fromEntries(unread)]]
    }),
  )
