/**
 * The sections of an incident's page that show its past.
 * @packageDocumentation
 */

import { counted } from '@restate-preflight/core'
import {
  breakable,
  describeLength,
  html,
  type Markup,
  printable,
  prose,
  section,
} from '@restate-preflight/reporters/page'
import type { Alert } from '../alerts/alert.ts'
import type { IncidentPast } from '../alerts/incident-past.ts'
import type { IncidentSummary } from '../alerts/incident-summary.ts'
import { runbookPath, runPath } from '../paths.ts'
import { changeChip } from './alerts.ts'
import { eventList } from './events.ts'
import { timeElement } from './time.ts'

const maxFindings = 5
const maxChanges = 15

/** The findings of an alert. Their steps are left out, because a command for an earlier state can do harm now. */
export const foundSection = (alert: Alert): Markup => {
  const { findings, effect, changedAt } = printable(alert)
  const cards = findings.slice(0, maxFindings).map(
    (finding) =>
      html`<article class="finding">
        <h3>
          <span class="chip faint">${finding.severity}</span> <span>${prose(finding.summary)}</span>
          <a class="id" href="${runbookPath(alert.cluster, finding)}">Runbook: ${finding.check}</a>
        </h3>
        <p>${prose(finding.details ?? '')}</p>
      </article>`,
  )
  return section(
    'found',
    'What was found',
    html`<p>From the alert of ${timeElement(changedAt)}: ${prose(effect)}</p>`,
    cards,
  )
}

/** The outages and findings of an incident, if it has more than one. A finding about several nodes is listed once. */
export const problemsSection = ({ problems }: IncidentSummary): Markup | null => {
  const distinct = [...new Map(problems.map((one) => [`${one.since} ${one.title}`, one])).values()]
  if (distinct.length < 2) return null
  const items = printable(distinct).map(
    (problem) =>
      html`<li>
        <span class="faint">${timeElement(problem.since)}</span>
        <span
          >${prose(problem.title)}
          (${problem.until === null ? 'ongoing' : `for ${describeLength(problem)}`})</span
        >
      </li>`,
  )
  return section(
    'problems',
    'Problems',
    html`<ol class="events">
      ${items.toReversed()}
    </ol>`,
    html`<p class="faint">The duration of the incident is the time in which it had at least one problem.</p>`,
  )
}

export const changesSection = (past: IncidentPast | null, cluster: string): Markup => {
  const title = 'What changed just before'
  if (past?.changes == null) {
    const reason = past === null ? 'The history is not available.' : 'The history has no earlier run.'
    return section('changes', title, html`<p>${reason}</p>`)
  }
  const changes = printable(past.changes)
  const left = Math.max(changes.events.length - maxChanges, 0) + changes.omitted
  return section(
    'changes',
    title,
    changes.events.length === 0
      ? html`<p>No release, restart or change of the metadata was recorded.</p>`
      : eventList({ ...changes, events: changes.events.slice(-maxChanges) }, cluster, [], 'earlier-'),
    html`<p class="faint">
      Since ${timeElement(changes.from)}. A release has the time of its registration, and other changes have
      that of the check that saw them. ${left > 0 ? `Not listed: ${counted(left, 'earlier event')}.` : null}
    </p>`,
  )
}

/** The alerts, the newest first. The reports of a cluster can only be shown while it is in the configuration. */
export const messagesSection = (alerts: readonly Alert[], hasReports: boolean): Markup => {
  const items = alerts.map((alert) => {
    const { id, answer, effect, changedAt, severity, status } = printable(alert)
    return html`<li id="alert-${id}">
      <span class="faint">${timeElement(changedAt)}</span> ${changeChip(alert)}
      <div>
        <p>
          ${breakable(answer)}${status === 'firing' ? html`<span class="faint"> &middot; ${severity}</span>` : null}
        </p>
        <p class="faint">
          ${prose(effect)}
          ${hasReports && alert.run !== null ? html`<a href="${runPath(alert.cluster, alert.run)}">Report</a>` : null}
        </p>
      </div>
    </li>`
  })
  return section(
    'messages',
    'Messages',
    html`<ol class="alerts">
      ${items}
    </ol>`,
  )
}

/** What else happened during an incident. */
export const eventsSection = (
  { during }: IncidentPast,
  { problems, worst }: IncidentSummary,
): Markup | null => {
  const events = during.events.filter(
    ({ since, value }) => !problems.some((one) => one.since === since && one.title === value),
  )
  return events.length === 0
    ? null
    : section('events', 'Events', eventList(printable({ ...during, events }), worst.cluster))
}
