import { readFileSync } from 'node:fs'
import { refuseUnknownVersion } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { alertAfter } from './alert.ts'
import { alertConditionOf, unknownCondition, waivedProblems } from './condition.ts'
import { alertContentOf } from './content.ts'
import { type AlertState, noIncidents, stableId, type WatchedSchedule } from './state.ts'

/** What earlier releases kept in a file next to the history: by the ID of a webhook, the last state of each cluster that it has received. */
export type EarlierAlerts = Readonly<Record<string, Readonly<Record<string, unknown>> | null>>

/**
 * The file is only read, so that an earlier release can still use it. A missing or damaged one has no alerts.
 * @throws PreflightError RP1225 if its format is newer.
 */
export const readEarlierAlerts = (file: string): EarlierAlerts => {
  const { version, ...received } = parse(file) ?? {}
  refuseUnknownVersion(file, version, 1)
  return received
}

/**
 * The state of a cluster before its first check by this release. `received` is what each webhook was last told about it. If they know its
 * problem, it is not reported again, but its end is.
 */
export const stateFromEarlier = (
  received: readonly unknown[],
  watched: WatchedSchedule,
  report: Report,
): AlertState => {
  if (!received.some((state) => state === 'failing' || state === 'inconclusive')) return noIncidents
  const now = alertConditionOf(report)
  // The file does not show whether they know that calls are affected.
  const isKnown = now !== null && !now.affectsCalls && received.every((state) => state === report.verdict)
  const condition = isKnown ? now : unknownCondition('high')
  const last = alertAfter(
    {
      incident: stableId(watched.cluster, report.run.id),
      revision: 0,
      since: report.run.endedAt,
      severity: null,
    },
    watched,
    { status: 'firing', change: 'opened', severity: condition.severity },
    alertContentOf(watched.cluster, report, []),
  )
  const incident = { last, condition, waived: waivedProblems(report), peak: condition.severity }
  return { ...noIncidents, incidents: [incident] }
}

const parse = (file: string): EarlierAlerts | null => {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as EarlierAlerts | null
  } catch {
    return null
  }
}
