import type { Severity } from '@restate-preflight/core'
import { type AlertFormat, elapsed, hourMs } from '@restate-preflight/core/host'
import { printable } from '@restate-preflight/reporters/formats'
import { waiverText } from '../waivers.ts'
import { type Alert, changeWords } from './alert.ts'

/** The body of a message with one or more alerts, the oldest first. */
export const messageOf = (alerts: readonly Alert[], format: AlertFormat, now: number): string =>
  JSON.stringify(formats[format](alerts, now))

const formats: Readonly<Record<AlertFormat, (alerts: readonly Alert[], now: number) => object>> = {
  json: (alerts) => ({ alerts }),
  slack: (alerts) => ({ text: printable(alerts).map(slackText).join('\n\n') }),
  alertmanager: (alerts, now) => printable(alerts).flatMap((alert) => postableAlerts(alert, now)),
}

const slackText = (alert: Alert): string => {
  const { change, answer, effect, fix, profile, severity, durationSeconds, link } = alert
  const lines = [
    `*${changeWords[change]}: ${answer}*`,
    effect,
    ...details(alert).map((line) => `\u2022 ${line}`),
    ...(fix === null ? [] : [`Fix: ${fix}`]),
    `${severity} \u00b7 profile ${profile} \u00b7 duration ${elapsed(durationSeconds * 1_000)} \u00b7 ${link}`,
  ]
  // https://docs.slack.dev/messaging/formatting-message-text#escaping
  return lines.join('\n').replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
}

const details = ({ findings, waivers }: Alert): readonly string[] => [
  ...findings.map(({ summary }) => summary),
  ...waivers.map((waiver) => `${waiverText(waiver.finding, waiver)}: ${waiver.reason}`),
]

/** Alertmanager resolves an alert that is not sent again within this time. A restart of `serve` must not look like a recovery. */
const alertmanagerLifetimeMs = hourMs

/**
 * Alertmanager identifies an alert by its labels, and does not notify about new annotations. So each revision of an incident is an alert of its
 * own, which ends the one before.
 */
const postableAlerts = (alert: Alert, now: number): readonly object[] => {
  const { cluster, profile, incident, revision, previousSeverity, since, changedAt } = alert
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
      summary: alert.answer,
      description: [alert.effect, ...details(alert)].join('\n'),
      change: alert.change,
      ...(alert.fix === null ? {} : { fix: alert.fix }),
    },
    // The clocks of two processes can differ, and an alert that ends before it starts is refused.
    startsAt: since < endsAt ? since : endsAt,
    endsAt,
    generatorURL: alert.link,
  })
  const expiry = new Date(now + alertmanagerLifetimeMs).toISOString()
  return [
    ...(previousSeverity === null ? [] : [postable(revision - 1, previousSeverity, changedAt)]),
    ...(alert.status === 'firing' ? [postable(revision, alert.severity, expiry)] : []),
  ]
}
