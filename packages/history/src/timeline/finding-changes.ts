import type { Finding } from '@restate-preflight/core'
import { instantOf, formatUtcMinute } from '@restate-preflight/core/host'
import type { Change, Report } from '@restate-preflight/engine'
import { eventValue, subjectsOf } from '../rules/observations.ts'
import type { Period } from '../rules/period.ts'

/**
 * The findings that have begun or ended after `from`, whichever runs saw that. `compared` are the changes between two reports, which also
 * know severities, waivers and the findings that do not count.
 */
export const listFindingChanges = (
  periods: readonly Period[],
  from: number,
  { compared, reports }: { readonly compared: readonly Change[]; readonly reports: readonly Report[] },
): readonly Change[] => {
  const counted = periods.filter(({ kind, label }) => kind === 'finding' && label !== '')
  const bySubject = Map.groupBy(counted, ({ subject }) => subject)
  const findings = new Map(reports.flatMap((one) => one.findings).map((one) => [one.fingerprint, one]))
  const named = new Map([...findings.values()].flatMap((one) => subjectsOf(one).map((key) => [key, one])))
  const isRecorded = ({ id }: Change): boolean => {
    const finding = findings.get(id)
    return finding !== undefined && subjectsOf(finding).some((subject) => bySubject.has(subject))
  }
  const recorded = [...bySubject].flatMap(([subject, own]) => describeCourse(own, from, named.get(subject)))
  // A finding about several nodes has a period for each of them.
  const distinct = new Map(recorded.map((change) => [`${change.outcome} ${change.subject}`, change]))
  const others = compared.filter(
    (change) =>
      change.outcome === 'changed' ||
      change.outcome === 'waived' ||
      (change.outcome !== 'not checked' && !isRecorded(change)),
  )
  return [...distinct.values(), ...others].toSorted((a, b) => rankOutcome(a) - rankOutcome(b))
}

/** What has become of one subject. Its periods are in their order. */
const describeCourse = (periods: readonly Period[], from: number, finding?: Finding): Change | [] => {
  const begun = periods.filter(({ since }) => since > from)
  const last = periods.at(-1)
  if (last === undefined) return []
  const isOver = last.ended !== null && last.value !== eventValue
  const [first] = begun
  if (first === undefined && !isOver) return []
  const times = begun.length > 1 ? `${begun.length} times, first ` : ''
  const isPast = first !== undefined && (last.ended !== null || begun.length > 1)
  const severity = finding?.severity ?? 'found'
  return {
    kind: 'finding',
    area: 'finding',
    id: finding?.fingerprint ?? last.subject,
    subject: isPast
      ? `${last.label} (seen ${times}on ${formatUtcMinute(instantOf(first.began))})`
      : last.label,
    what: `${last.subject.split('/', 2).join('/')}: ${last.label}`,
    before: isOver ? severity : null,
    after: isOver ? null : severity,
    outcome: isOver ? 'resolved' : 'new',
  }
}

const rankOutcome = ({ outcome }: Change): number =>
  ['new', 'changed', 'resolved', 'waived'].indexOf(outcome ?? '')
