import { waiverText } from '@restate-preflight/reporters'
import type { Severity } from '@restate-preflight/core'
import {
  type AlertFormat,
  findEarliest,
  formatUtcSecond,
  hourMs,
  instantOf,
} from '@restate-preflight/core/host'
import { printable } from '@restate-preflight/reporters/formats'
import { runbookPath } from '../paths.ts'
import { type Alert, changeWordOf, dashboardOf, describeDuration, titleOf } from './alert.ts'

/** The body of a message with one or more alerts, the oldest first. `now` is the time by the clock of the receiver. */
export const alertBodyOf = (alerts: readonly Alert[], format: AlertFormat, now: number): string =>
  JSON.stringify(formats[format](alerts, now))

/** How many of these alerts one message can hold, from the oldest. The first always fits. */
export const countFittingAlerts = (alerts: readonly Alert[], format: AlertFormat): number => {
  if (format !== 'slack') return alerts.length
  let length = -slackSeparator.length
  for (const [index, alert] of printable(alerts).entries()) {
    length += slackSeparator.length + slackText(alert).length
    if (length > maxSlackLength) return index
  }
  return alerts.length
}

/** Slack accepts a longer text, and drops the rest. */
const maxSlackLength = 40_000
const slackSeparator = '\n\n'

const formats: Readonly<Record<AlertFormat, (alerts: readonly Alert[], now: number) => object>> = {
  json: (alerts) => ({ alerts }),
  slack: (alerts) => ({ text: printable(alerts).map(slackText).join(slackSeparator) }),
  alertmanager: (alerts, now) => printable(alerts).flatMap((alert) => postableAlerts(alert, now)),
}

const slackText = (alert: Alert): string => {
  const { fix, profile, severity, endedAt, changedAt, link } = alert
  const end = endedAt === undefined || endedAt === changedAt ? '' : `, ended ${formatUtcSecond(endedAt)}`
  const lines = [
    `*${changeWordOf(alert)}: ${titleOf(alert)}*`,
    ...stateOf(alert),
    ...details(alert).map((line) => `\u2022 ${line}`),
    ...(fix === null ? [] : [`Fix: ${fix}`]),
    ...runbookOf(alert),
    `${severity} \u00b7 profile ${profile} \u00b7 duration ${describeDuration(alert)}${end} \u00b7 ${link}`,
  ]
  // https://docs.slack.dev/messaging/formatting-message-text#escaping
  const escaped = lines.join('\n').replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
  // Other chats that take this format also render the links of Markdown.
  return cutToSlackLength(escaped.replaceAll('](', '] ('))
}

/** Keeps the end, which has the fix and the link to the whole alert. */
const cutToSlackLength = (text: string): string => {
  if (text.length <= maxSlackLength) return text
  const end = `\n\u2026${text.slice(-2_000)}`
  return (text.slice(0, maxSlackLength - end.length) + end).toWellFormed()
}

/** The page of the first finding's check, on the dashboard that the alert links to. */
const runbookOf = (alert: Alert): readonly string[] => {
  const [first] = alert.findings
  if (alert.status === 'resolved' || first === undefined) return []
  return [`Runbook: ${dashboardOf(alert)}${runbookPath(alert.cluster, first)}`]
}

/** How things are now, as far as the title does not show it. */
const stateOf = (alert: Alert): readonly string[] => [
  ...(titleOf(alert) === alert.answer ? [] : [`Now: ${alert.answer}`]),
  alert.effect,
]

/** Chats refuse long messages. */
const maxDetailed = 5

const details = ({ findings, waivers, fix: first }: Alert): readonly string[] => [
  ...findings.map(({ summary, details: found, fix, isNew }, index) => {
    const isRepeated = fix === first || findings.slice(0, index).some((one) => one.isNew && one.fix === fix)
    const more = isNew
      ? [index < maxDetailed && found, fix && !isRepeated && `Fix: ${fix}`].filter(Boolean)
      : []
    return more.length === 0 ? summary : `${summary}. ${more.join(' ')}`
  }),
  ...waivers.map((waiver) => `${waiverText(waiver.finding, waiver)}: ${waiver.reason}`),
]

/** Alertmanager resolves an alert that is not sent again within this time. A restart of `serve` must not look like a recovery. */
const alertmanagerLifetimeMs = hourMs

/** Alertmanager ignores an end that is in its future. Its time may have been read from a proxy in front of it. */
const marginMs = 5_000

/**
 * Alertmanager identifies an alert by its labels, and does not notify about new annotations. So each revision of an incident is an alert of its
 * own, which ends the one before.
 */
const postableAlerts = (alert: Alert, now: number): readonly object[] => {
  const { cluster, profile, incident, revision, previousSeverity, since } = alert
  const changedAt = (alert.status === 'resolved' ? alert.endedAt : undefined) ?? alert.changedAt
  const past = instantOf(now - marginMs)
  const postable = (number: number, severity: Severity, endsAt: string) => ({
    labels: {
      alertname: 'RestatePreflightIncident',
      cluster,
      profile,
      severity,
      incident,
      revision: String(number),
    },
    annotations: {
      summary: titleOf(alert),
      description: [...stateOf(alert), ...details(alert)].join('\n'),
      change: alert.change,
      ...(alert.fix === null ? {} : { fix: alert.fix }),
    },
    // An alert that ends before it starts is refused.
    startsAt: findEarliest([since, endsAt, past]),
    endsAt,
    generatorURL: alert.link,
  })
  const expiry = instantOf(now + alertmanagerLifetimeMs)
  return [
    ...(previousSeverity === null
      ? []
      : [postable(revision - 1, previousSeverity, changedAt < past ? changedAt : past)]),
    ...(alert.status === 'firing' ? [postable(revision, alert.severity, expiry)] : []),
  ]
}
