import type { Finding } from '@restate-preflight/core'
import { isHiddenByWaiver, standingOf } from '@restate-preflight/core/host'
import type { Report } from '../report/report.ts'
import type { Change } from './change.ts'

/** The findings that have begun, changed or ended. Consequences and notes are left out. */
export const listChangedFindings = (before: Report, after: Report): readonly Change[] => {
  const changes: Change[] = []
  const [findBefore, findAfter] = [indexFindings(before), indexFindings(after)]
  for (const now of after.findings.filter(isOpen)) {
    const old = findBefore(now)
    if (old === undefined || !isOpen(old)) changes.push(toChange(now, 'new', null, now.severity))
    else if (old.severity !== now.severity) {
      const change = toChange(now, 'changed', old.severity, now.severity)
      changes.push({ ...change, subject: `${now.summary} (${old.severity} → ${now.severity})` })
    } else if (old.targets.length !== now.targets.length || listTargets(old) !== listTargets(now))
      changes.push(toChange(now, 'changed', old.summary, now.summary))
  }
  // The next run compares with a later state, so it cannot show that an event is over.
  for (const old of before.findings.filter((one) => isOpen(one) && one.isEvent !== true)) {
    const now = findAfter(old)
    if (now === undefined || now.confirmation === 'transient')
      changes.push(toChange(old, wasChecked(old, after) ? 'resolved' : 'not checked', old.severity, null))
    else if (isHiddenByWaiver(now))
      changes.push(toChange(now, 'waived', old.severity, `${now.severity}, waived`))
  }
  return changes
}

const isOpen = (finding: Finding): boolean => ['counted', 'advisory'].includes(standingOf(finding))

/** Without addresses, which captures replace. */
const listTargets = ({ targets }: Finding): string =>
  targets.flatMap(({ kind, id }) => (kind === 'address' || id.includes(':') ? [] : id)).join()

/** The fingerprint also has the targets, but a finding is not resolved by affecting one more node. */
const indexFindings = ({ findings }: Report): ((finding: Finding) => Finding | undefined) => {
  const name = ({ check, message, key }: Finding): string => `${check} ${message} ${key}`
  const byFingerprint = Map.groupBy(findings, ({ fingerprint }) => fingerprint)
  const byName = Map.groupBy(findings, name)
  return (finding) => (byFingerprint.get(finding.fingerprint) ?? byName.get(name(finding)))?.[0]
}

const wasChecked = ({ check }: Finding, { checks }: Report): boolean =>
  checks.some(
    ({ id, outcome, unknown }) =>
      id === check && (outcome === 'pass' || outcome === 'finding') && unknown.length === 0,
  )

const toChange = (
  { fingerprint, check, summary }: Finding,
  outcome: NonNullable<Change['outcome']>,
  before: string | null,
  after: string | null,
): Change => ({
  kind: 'finding',
  area: 'finding',
  id: fingerprint,
  subject: summary,
  what: `${check}: ${summary}`,
  before,
  after,
  outcome,
})
