import type { Report } from '@restate-preflight/engine'
import { isOver, observationsOf } from './observations.ts'
import type { SubjectState, Period } from './period.ts'

/** The times of the recorded runs next to a new one; null if there is none. Usually, there is no later one. */
interface Neighbors {
  readonly previous: number | null
  readonly next: number | null
}

/** What the runs before a new one have left. */
export interface Surroundings extends Neighbors {
  /** The periods that had not ended at its time, and those that the next run began. */
  readonly around: readonly Period[]
  /** The last outage of each subject that had ended at its time. */
  readonly endedOutages: readonly EndedOutage[]
}

interface EndedOutage extends Pick<Period, 'subject' | 'until'> {
  readonly ended: number
}

/** A period is identified by its kind, its subject and its start. */
export interface PeriodChanges {
  readonly saved: readonly Period[]
  readonly deleted: readonly Period[]
}

/**
 * How a run changes the periods around it. A run that is recorded after a later one is inserted at its time, so that a wrong clock neither
 * hides nor destroys what other runs saw.
 */
export const follow = (
  report: Report,
  { around, endedOutages, ...neighbors }: Surroundings,
): PeriodChanges => {
  const at = Date.parse(report.run.endedAt)
  const observed = bySubject(observationsOf(report))
  const current = bySubject(around.filter(({ since }) => since < at))
  const following = bySubject(around.filter(({ since }) => since > at))
  const saved: Period[] = []
  const deleted: Period[] = []
  for (const key of new Set([...current.keys(), ...observed.keys()])) {
    const period = current.get(key)
    const now = observed.get(key)
    if (period !== undefined && now?.value === period.value) {
      saved.push({ ...period, ...descriptionOf(period, now), until: Math.max(period.until, at) })
      continue
    }
    if (period !== undefined && (now !== undefined || isOver(period.kind, period.subject, report)))
      saved.push(...endedAt(period, at, neighbors))
    if (now === undefined) continue
    const next = following.get(key)
    const began = findStart(now, at, endedOutages)
    if (next?.value === now.value) {
      deleted.push(next)
      saved.push({ ...next, began: Math.min(began, next.began), since: at })
    } else saved.push({ ...now, began, since: at, until: at, ended: neighbors.next })
  }
  return { saved, deleted }
}

/** After a relapse, the calls can still show the start of the earlier outage. Then the run is the first evidence of the new one. */
const findStart = ({ subject, began }: SubjectState, at: number, ended: readonly EndedOutage[]): number => {
  const earlier = ended.find((outage) => outage.subject === subject)
  if (began === undefined || (earlier !== undefined && began <= earlier.until)) return at
  return Math.min(Math.max(began, earlier?.ended ?? began), at)
}

/**
 * An outage keeps its title until it grows. A finding and a deployment keep their first label, because a later one would describe a later
 * time. A cluster and a node have their latest name.
 */
const descriptionOf = (period: Period, { label, magnitude }: SubjectState): Partial<Period> => {
  if (magnitude !== undefined) return magnitude > (period.magnitude ?? -1) ? { label, magnitude } : {}
  const isFixed = period.kind === 'deployment' || (period.kind === 'finding' && period.label !== '')
  return isFixed || label === '' ? {} : { label }
}

const bySubject = <T extends SubjectState>(all: readonly T[]): ReadonlyMap<string, T> =>
  new Map(all.map((one) => [`${one.kind} ${one.subject}`, one]))

/** If later runs showed the value again, they become a period of their own. */
const endedAt = (period: Period, at: number, { previous, next }: Neighbors): readonly Period[] => {
  if (period.until < at) return [{ ...period, ended: at }]
  const since = Math.min(period.until, next ?? period.until)
  return [
    { ...period, until: Math.max(period.since, previous ?? period.since), ended: at },
    { ...period, began: since, since },
  ]
}

/** A period as it was known after the run at this time. */
export const knownAt = (period: Period, at: number): Period => ({
  ...period,
  until: Math.min(period.until, at),
  ended: period.ended !== null && period.ended <= at ? period.ended : null,
})
