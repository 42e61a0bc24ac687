import { howOutageEnded, outageKey, outagesInReport, type Report } from '@restate-preflight/engine'
import type { AlertContent } from './alert.ts'
import type { AlertCondition } from './condition.ts'
import type { RecentOutage } from './relapses.ts'

/** Replaces "works" in an alert if a reported outage of a handler is gone, but no calls show a recovery. */
export const withUnrecovered = (
  content: AlertContent,
  report: Report,
  { cluster, reported, recent }: Before,
): AlertContent => {
  const current = outagesInReport(report).map(outageKey)
  const ended = (reported?.outages ?? []).flatMap((key) => {
    const { service, handler } =
      (reported?.handlers ?? earlierHandlers(key)).find((one) => one.key === key) ?? {}
    if (service === undefined || handler === undefined || current.includes(key)) return []
    const level = recent.find((one) => one.key === key)?.level
    const ending = howOutageEnded({ service, handler, ...(level && { level }) }, report)
    return ending === 'recovered' ? [] : { name: `${service}/${handler}`, reason: reasons[ending] }
  })
  const [first] = ended
  const before = { cluster, reported, recent }
  if (first === undefined) return withPastEvent(withExpired(content, report, before), report, before)
  const more = ended.length > 1 ? ` (and ${ended.length - 1} more)` : ''
  const news = `outage of ${first.name}${more} is no longer reported, ${first.reason}`
  const unrecovered = ended.map(({ name }) => name)
  if (!report.gate.passed) return { ...content, unrecovered, effect: `${content.effect} The ${news}.` }
  const effect = `To see its calls, run \`restate-preflight calls ${first.name}\`.`
  return { ...content, unrecovered, answer: `${cluster}: the ${news}`, effect }
}

/** Releases up to 0.1.3 have stored only the key. */
const earlierHandlers = (key: string) => {
  const [, service, handler] = /^handler ([^/]+)\/(.+)/.exec(key) ?? []
  return [{ key, service, handler }]
}

const withExpired = (content: AlertContent, report: Report, { cluster, reported }: Before): AlertContent => {
  const [title] = reported?.expiring ?? []
  if (title === undefined || report.findings.some(({ canExpire }) => canExpire)) return content
  const news = `"${title}" is no longer reported`
  const effect = 'Either it was repaired, or Restate no longer retains the calls that showed it.'
  return report.gate.passed
    ? { ...content, answer: `${cluster}: ${news}`, effect }
    : { ...content, effect: `${content.effect} ${news}. ${effect}` }
}

const withPastEvent = (
  content: AlertContent,
  report: Report,
  { cluster, reported }: Before,
): AlertContent => {
  const [title] = reported?.events ?? []
  if (title === undefined || report.findings.some(({ isEvent }) => isEvent)) return content
  const news = `"${title}" is no longer reported`
  const effect = 'It was a change since the run before it, and may still be in effect.'
  return report.gate.passed
    ? { ...content, unrecovered: [], answer: `${cluster}: ${news}`, effect }
    : { ...content, effect: `${content.effect} ${news}. ${effect}` }
}

interface Before {
  readonly cluster: string
  readonly reported: AlertCondition | null
  readonly recent: readonly RecentOutage[]
}

const reasons = {
  'became-usual': 'because its errors or delays have become usual',
  'not-seen': 'but Restate shows no recent call that proves a recovery',
} as const
