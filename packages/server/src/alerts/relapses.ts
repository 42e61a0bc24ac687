import { instantOf, isBuiltinServiceCheck } from '@restate-preflight/core/host'
import {
  hasReadCalls,
  isServiceOutage,
  outageKey,
  type OutageReport,
  outagesInReport,
  type Report,
} from '@restate-preflight/engine'
import type { AlertCondition } from './condition.ts'

/** An outage of a service that goes on, or has ended a short time ago. */
export interface RecentOutage {
  readonly key: string
  readonly seenAt: string
  /** How bad it was when it was last seen. */
  readonly level?: OutageReport['level'] | undefined
  readonly hasEnded: boolean
  readonly hasRelapsed: boolean
}

/** An outage that returns within this time is a relapse. It then has to stay away for as long. */
const quietMs = 30 * 60_000

/** The recent outages after a check that has found this condition. */
export const trackOutages = (
  before: readonly RecentOutage[],
  condition: AlertCondition | null,
  report: Report,
): readonly RecentOutage[] => {
  const now = report.run.endedAt
  const wasSeen = hasReadCalls(report)
  const recent = before.filter(({ seenAt }) => Math.abs(Date.parse(now) - Date.parse(seenAt)) < quietMs)
  const unconfirmed = outagesInReport(report)
    .filter(({ isUnconfirmed }) => isUnconfirmed)
    .map(outageKey)
  const current = (condition?.outages ?? [])
    .filter(isServiceOutage)
    .filter((key) => !unconfirmed.includes(key) || recent.some((one) => one.key === key))
  return [
    ...recent
      .filter(({ key }) => !current.includes(key))
      .map((one) => ({ ...one, hasEnded: one.hasEnded || wasSeen })),
    ...current.map((key) => {
      const hasRelapsed = recent.some((one) => one.key === key && (one.hasEnded || one.hasRelapsed))
      const level = outagesInReport(report).find((one) => outageKey(one) === key)?.level
      return { key, seenAt: now, level, hasEnded: false, hasRelapsed }
    }),
  ]
}

/** Whether nothing has changed, except that outages which have relapsed are gone for now, with the findings about services. */
export const isLull = (
  reported: AlertCondition,
  condition: AlertCondition | null,
  recent: readonly RecentOutage[],
): boolean => {
  const { outages = [], problems = [], isBlind = false } = condition ?? {}
  const gone = (reported.outages ?? []).filter((key) => !outages.includes(key))
  return (
    !isBlind &&
    gone.length > 0 &&
    gone.every((key) => recent.some((one) => one.key === key && one.hasRelapsed)) &&
    outages.every((key) => reported.outages?.includes(key)) &&
    problems.every((key) => reported.problems.includes(key)) &&
    reported.problems.every((key) => problems.includes(key) || isBuiltinServiceCheck(key))
  )
}

/** Until when an incident stays open. Null unless all of its outages have relapsed, and are gone for now. */
export const findEndOfHold = (
  { outages = [] }: AlertCondition,
  recent: readonly RecentOutage[],
): string | null => {
  const gone = recent.filter(
    ({ key, hasEnded, hasRelapsed }) => outages.includes(key) && hasEnded && hasRelapsed,
  )
  if (gone.length === 0 || gone.length < outages.length) return null
  return instantOf(Math.max(...gone.map(({ seenAt }) => Date.parse(seenAt))) + quietMs)
}
