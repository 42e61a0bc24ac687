/**
 * What a run shows about calls: outages, deployments, and whether it has examined the services. Each of them is either present or absent,
 * so its value is empty.
 * @packageDocumentation
 */

import {
  hasReadCalls,
  isServiceOutage,
  outageKey,
  type OutageReport,
  outagesInReport,
  type RegistrationReport,
  type Report,
} from '@restate-preflight/engine'
import type { SubjectState } from './period.ts'
import { parsed } from './pack.ts'

export const callObservationsOf = (report: Report): readonly SubjectState[] => [
  // Of several outages with one key, the last observation is kept.
  ...outagesInReport(report)
    .slice(0, maxOutages)
    .toReversed()
    .map((outage) => ({
      ...observation('outage', outageKey(outage).slice(0, maxKeyLength), outage.problem),
      magnitude: magnitudeOf(outage, report),
      ...(outage.since !== null && { began: Date.parse(outage.since) }),
    })),
  ...(report.cluster.services?.registrations ?? []).map((one) =>
    observation('deployment', `${one.deployment} ${one.registeredAt}`, JSON.stringify(one)),
  ),
  ...(report.scope && hasReadCalls(report) ? [observation('services', report.run.profile, '')] : []),
]

/** The worst state names an outage. For a handler, errors are worse than stuck calls, these are worse than slow ones, and all are worse than many. */
const magnitudeOf = ({ kind, affectsAll, level }: OutageReport, { cluster }: Report): number => {
  if (kind === 'partitions') return cluster.impact.stoppedPartitions
  const isDelay = level?.result === 'stuck' || level?.result === 'late'
  const symptom = level?.slowMs !== undefined ? 0 : isDelay ? 1 : 2
  return kind === 'handler' ? 2 * symptom + Number(affectsAll === true) : 0
}

/** Whether a run has examined the part of the cluster in which the outage with this key was seen. Only then can it end the outage. */
export const wouldShowOutage = (key: string, { scope }: Report): boolean => {
  if (scope === undefined || isServiceOutage(key)) return hasReadCalls({ scope })
  // A query of the Admin API needs all partitions, so it also shows that they work.
  return [scope.nodes, scope.services].some(({ status }) => status === 'examined')
}

/** The registration in the label of a period of the kind `deployment`. */
export const parseRegistration = ({ label }: SubjectState): RegistrationReport | null => parsed(label)

/** The service in the subject of a period of the kind `outage`; null if it names none. */
export const serviceIn = ({ subject }: SubjectState): string | null =>
  /^\w+ ([^/]+)/.exec(subject)?.[1] ?? null

const maxOutages = 100
/** PostgreSQL limits the size of index entries. */
const maxKeyLength = 500

const observation = (kind: SubjectState['kind'], subject: string, label: string): SubjectState => ({
  kind,
  subject,
  value: '',
  label,
})
