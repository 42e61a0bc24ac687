import { counted, type Finding } from '@restate-preflight/core'
import { isCounted, isHiddenByWaiver, minuteOf } from '@restate-preflight/core/host'
import { type AuditChange, compare, differenceText, type Report } from '@restate-preflight/engine'
import { namesOf } from './node-names.ts'
import type { Tone } from './screen/style.ts'

/** The heading of a list of changes, or the sentence that there are none. */
export const changesTitle = ({ since, listed }: NonNullable<Report['changes']>): string =>
  listed.length === 0
    ? `Nothing has changed since the audit of ${minuteOf(since)}.`
    : `Changes since the audit of ${minuteOf(since)}:`

export const changeTones: Readonly<Record<AuditChange['kind'], Tone>> = {
  new: 'bad',
  resolved: 'good',
  waived: 'notice',
  'not checked': 'warning',
  changed: 'notice',
}

/** The findings that have come and gone, and then what has changed in the cluster. */
export const changesBetween = (before: Report, after: Report): readonly AuditChange[] => [
  ...after.findings.filter(isCounted).flatMap((finding): AuditChange | readonly [] => {
    const earlier = sameIn(before, finding)
    if (earlier === undefined || !isCounted(earlier)) return { kind: 'new', text: finding.summary }
    if (earlier.severity === finding.severity)
      return earlier.fingerprint === finding.fingerprint ? [] : { kind: 'changed', text: finding.summary }
    return { kind: 'changed', text: `${finding.summary} (${earlier.severity} → ${finding.severity})` }
  }),
  ...before.findings.filter(isCounted).flatMap((finding): AuditChange | readonly [] => {
    const later = sameIn(after, finding)
    if (later !== undefined && later.confirmation !== 'transient')
      return isHiddenByWaiver(later) ? { kind: 'waived', text: later.summary } : []
    return { kind: wasChecked(finding, after) ? 'resolved' : 'not checked', text: finding.summary }
  }),
  ...new Map(
    [...clusterChanges(before, after), ...metadataChanges(after)].map((one) => [one.text, one]),
  ).values(),
]

const metadataChanges = ({ cluster }: Report): readonly AuditChange[] => {
  const { listed = [], omitted = 0 } = cluster.store?.changes ?? {}
  const more = omitted === 0 ? [] : [{ text: `${counted(omitted, 'earlier change')} of the metadata` }]
  return [...listed, ...more].map(({ text }) => ({ kind: 'changed', text }))
}

/** The fingerprint also has the targets, but a finding is not resolved by affecting one more node. */
const sameIn = ({ findings }: Report, { fingerprint, check, message, key }: Finding): Finding | undefined =>
  findings.find((one) => one.fingerprint === fingerprint) ??
  findings.find((one) => one.check === check && one.message === message && one.key === key)

const wasChecked = ({ check }: Finding, { checks }: Report): boolean =>
  checks.some(
    ({ id, outcome, unknown }) =>
      id === check && (outcome === 'pass' || outcome === 'finding') && unknown.length === 0,
  )

/** These properties also change in a healthy cluster, or repeat other changes. */
const routine = /^(?:plugins|grade|coverage|verdict|metadata leader|partitions|generation|error|role .*)$/u

const clusterChanges = (before: Report, after: Report): readonly AuditChange[] => {
  const side = (report: Report) => ({ name: report.run.id, kind: 'report', report, contents: null }) as const
  const { differences, nodes } = compare(side(before), side(after))
  const nameOf = namesOf(nodes)
  return differences
    .filter(({ area, what }) => ['setting', 'cluster', 'node'].includes(area) && !routine.test(what))
    .map((difference) => ({ kind: 'changed', text: differenceText(difference, nameOf) }))
}
