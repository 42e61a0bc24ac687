import { counted, type Finding } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import {
  findingCard,
  hero,
  html,
  type Markup,
  printable,
  prose,
  section,
} from '@restate-preflight/reporters/page'
import { problemsIn } from '../alerts/condition.ts'
import type { IncidentPast } from '../alerts/incident-past.ts'
import type { IncidentSummary } from '../alerts/incident-summary.ts'
import { findEndOfHold } from '../alerts/relapses.ts'
import { type AlertState, type Incident, incidentOf, findIncidentSchedule } from '../alerts/state.ts'
import { selectPart, servicesSchedule } from '../alerts/unrelated.ts'
import type { LiveCluster } from '../live.ts'
import { clusterPath, runbookPath } from '../paths.ts'
import { type ClusterSummary, namedHeadline } from '../summary.ts'
import { type DashboardPage, wayBack } from './document.ts'
import {
  changesSection,
  eventsSection,
  foundSection,
  messagesSection,
  problemsSection,
} from './incident-record.ts'
import { markIncident } from './incidents.ts'
import { checkedAt } from './overview.ts'
import { timeElement } from './time.ts'

interface IncidentPage {
  readonly incident: IncidentSummary
  /** The alert state of its cluster; null if the history cannot be read. */
  readonly state: AlertState | null
  /** Undefined if the configuration has no such cluster, or if the incident is about `serve` itself. */
  readonly watched: { readonly cluster: LiveCluster; readonly summary: ClusterSummary } | undefined
  readonly past: IncidentPast | null
}

/** How an incident stands, and what the reader should do about it. */
interface Standing {
  readonly effect: string
  readonly advice: Markup
  /** The current findings, if the advice has them. */
  readonly findings?: readonly Finding[]
}

/** An incident: what happened and when, whether it is over, and what to do. Below that are its alerts, and what changed before it. */
export const incidentPage = (input: IncidentPage): DashboardPage => {
  const { incident, watched, past } = input
  const { alerts, worst } = incident
  const {
    effect,
    advice,
    findings = [],
  } = incident.state === 'ongoing' ? describeOpen(input) : describeEnded(input)
  const mark = markIncident(incident)
  const title = `${mark.word}: ${printable(incident.title)}`
  return {
    title,
    tone: mark.tone,
    cluster: watched?.cluster.name,
    isUnchecked: watched?.cluster.report === null,
    main: html`${wayBack(watched?.summary)}
    ${hero(mark, { answer: title, effect: printable(effect) }, [...timesOf(incident), currentState(watched?.summary)])}
    ${explainDelay(input)} ${section('advice', 'What to do', advice)}
    ${findings.length > 0 ? explainSeverity(alerts[0].severity, findings) : [foundSection(worst), explainSeverity(worst.severity, worst.findings)]}
    ${problemsSection(incident)} ${watched === undefined ? null : changesSection(past, watched.cluster.name)}
    ${messagesSection(alerts, watched !== undefined)} ${past && eventsSection(past, incident)}`,
  }
}

/** Why the receivers do not have the end of an incident yet. */
const explainDelay = ({
  incident: { state: standing, open },
  state,
  watched,
}: IncidentPage): Markup | null => {
  if (standing !== 'ended' || open?.condition == null) return null
  const until = findEndOfHold(open.condition, state?.recent ?? [])
  if (until !== null)
    return html`<p id="held" class="banner">
      This outage has returned before, so the message about its end waits until
      <strong>${timeElement(until)}</strong>. If it returns by then, this incident continues without a new
      alert.
    </p>`
  const isOfAudit =
    watched?.cluster.others.some(({ run }) => run.profile === findIncidentSchedule(open)) === true
  return html`<p class="banner">
    The message about its end follows with the next
    ${isOfAudit ? `run of the profile ${printable(findIncidentSchedule(open))}` : 'check'}.
  </p>`
}

const explainSeverity = (
  severity: Finding['severity'],
  findings: readonly Pick<Finding, 'severity'>[],
): Markup | null =>
  severity !== 'critical' || findings.length === 0 || findings.some((one) => one.severity === 'critical')
    ? null
    : html`<p id="severity" class="banner">
        The alert is critical, like every alert about an outage. A finding keeps its own severity, which the
        gate compares with <code>--fail-on</code>.
      </p>`

const describeOpen = ({
  incident: {
    alerts: [last],
    open,
  },
  state,
  watched,
}: IncidentPage): Standing => {
  const report = open && watched && !watched.summary.outdated ? findReport(open, watched.cluster) : null
  const findings = open === undefined || report === null ? [] : findingsOf(open, report)
  const current =
    open && report && state && report === watched?.cluster.report ? findOwnPart(open, state, report) : null
  const runbookOf = (finding: Finding): string => runbookPath(last.cluster, finding)
  const cards = findings.map((finding) => report && findingCard(printable(finding), report, { runbookOf }))
  return {
    effect:
      current === null || findings.length === 0 ? last.effect : namedHeadline(last.cluster, current).effect,
    advice:
      cards.length > 0
        ? html`${cards}`
        : html`<p>${prose(printable(last.fix ?? 'Open the report of the latest message below.'))}</p>`,
    findings,
  }
}

/** The latest report of the schedule that continues an incident. Early warnings come from the regular check. */
const findReport = (incident: Incident, { report, others }: LiveCluster): Report | null =>
  others.find(({ run }) => run.profile === findIncidentSchedule(incident)) ?? report

/** The part of the latest regular check that an incident is about. Null for an audit or an early warning, and if the gate passes. */
const findOwnPart = (incident: Incident, state: AlertState, report: Report): Report | null => {
  if (report.gate.passed) return null
  if (findIncidentSchedule(incident) === servicesSchedule) return selectPart(report, 'services')
  if (findIncidentSchedule(incident) !== report.run.profile) return null
  return incidentOf(state, servicesSchedule) === undefined ? report : selectPart(report, 'cluster')
}

const maxFindings = 10

/** The finding about an outage can appear after its alert. */
const findingsOf = ({ condition }: Incident, { findings }: Report): readonly Finding[] =>
  findings
    .filter(isCounted)
    .filter(
      (finding) =>
        problemsIn([finding]).some((key) => condition?.problems.includes(key)) ||
        (condition?.problems.length === 0 &&
          condition.handlers?.some(({ service }) => service === finding.key) === true),
    )
    .slice(0, maxFindings)

const describeEnded = ({
  incident: {
    state,
    alerts: [last],
  },
  watched,
}: IncidentPage): Standing => {
  if (state === 'resolved')
    return { effect: 'This incident is over.', advice: describeLeftovers(watched?.summary) }
  if (state === 'ended')
    return { effect: 'A later check shows that this has ended.', advice: describeLeftovers(watched?.summary) }
  return {
    effect: 'This incident is no longer reported, but no check has shown a recovery.',
    advice: html`<p>${prose(printable(`${last.answer}. ${last.effect}`))}</p>`,
  }
}

/** An outage can leave paused calls behind, and another one can have begun. */
const describeLeftovers = (summary: ClusterSummary | undefined): Markup => {
  if (summary === undefined || (summary.healthy && summary.findings === 0))
    return html`<p>Nothing is left to repair. To prevent the next incident, see what was found.</p>`
  const { name, title, findings } = summary
  const text = findings === 0 ? 'the current state' : `the ${counted(findings, 'current finding')}`
  return html`<p>See <a href="${clusterPath(name)}">${text} of ${printable(title)}</a>.</p>`
}

const timesOf = ({ since, until, duration }: IncidentSummary): readonly Markup[] => [
  html`<strong>${until === null ? 'Open for' : 'Lasted'} ${duration}</strong>`,
  html`began ${timeElement(since)}`,
  ...(until === null ? [] : [html`ended ${timeElement(until)}`]),
]

const currentState = (summary: ClusterSummary | undefined): Markup | null => {
  if (summary === undefined) return null
  const { title, answer, healthy } = printable(summary)
  const link = html`<a href="${clusterPath(summary.name)}">${title}</a>`
  const state = healthy ? html`${link} now: ${answer}` : html`current state of ${link}`
  return summary.checkedAt === null ? state : html`${state}, ${checkedAt(summary)}`
}
