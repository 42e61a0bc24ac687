import type { Report } from '@restate-preflight/engine'
import { isOver, observationsOf } from './observations.ts'
import type { SubjectState, Period } from './period.ts'

/** The times of the recorded runs next to a new one; null if there is none. Usually, there is no later one. */
export interface Neighbors {
  readonly previous: number | null
  readonly next: number | null
}

/** A period is identified by its kind, its subject and its start. */
export interface PeriodChanges {
  readonly saved: readonly Period[]
  readonly deleted: readonly Period[]
}

/**
 * How a run changes the periods around it: those that had not ended at its time, and those that the next run began. A run that is recorded
 * after a later one is inserted at its time, so that a wrong clock neither hides nor destroys what other runs saw.
 */
export const follow = (around: readonly Period[], report: Report, neighbors: Neighbors): PeriodChanges => {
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
    if (next?.value === now.value) {
      deleted.push(next)
      saved.push({ ...next, since: at })
    } else saved.push({ ...now, since: at, until: at, ended: neighbors.next })
  }
  return { saved, deleted }
}

/** The label of the peak, or else the latest one. A finding and a deployment keep their first, because a later one would describe a later time. */
const descriptionOf = (period: Period, { label, magnitude }: SubjectState): Partial<Period> => {
  const isSmaller = period.label !== '' && (magnitude ?? 0) < (period.magnitude ?? 0)
  const isFixed = period.kind === 'deployment' || (period.kind === 'finding' && period.label !== '')
  if (isFixed || label === '' || isSmaller) return {}
  return magnitude === undefined ? { label } : { label, magnitude }
}

const bySubject = <T extends SubjectState>(all: readonly T[]): ReadonlyMap<string, T> =>
  new Map(all.map((one) => [`${one.kind} ${one.subject}`, one]))

/** If later runs showed the value again, they become a period of their own. */
const endedAt = (period: Period, at: number, { previous, next }: Neighbors): readonly Period[] =>
  period.until < at
    ? [{ ...period, ended: at }]
    : [
        { ...period, until: Math.max(period.since, previous ?? period.since), ended: at },
        { ...period, since: Math.min(period.until, next ?? period.until) },
      ]

/** A period as it was known after the run at this time. */
export const knownAt = (period: Period, at: number): Period => ({
  ...period,
  until: Math.min(period.until, at),
  ended: period.ended !== null && period.ended <= at ? period.ended : null,
})
