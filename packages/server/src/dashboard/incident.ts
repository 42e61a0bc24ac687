import { counted, type Finding } from '@restate-preflight/core'
import { elapsedToSecond, isCounted } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import type { Headline } from '@restate-preflight/reporters'
import {
  findingCard,
  hero,
  html,
  type Markup,
  printable,
  prose,
  section,
} from '@restate-preflight/reporters/page'
import { type Alert, changeWordOf } from '../alerts/alert.ts'
import { problemsIn } from '../alerts/condition.ts'
import type { IncidentPast } from '../alerts/incident-past.ts'
import { type AlertState, type Incident, scheduleOf } from '../alerts/incidents.ts'
import { findLull } from '../alerts/relapses.ts'
import type { LiveCluster } from '../live.ts'
import { withoutEnded } from '../open-problems.ts'
import { clusterPath, runbookPath } from '../paths.ts'
import { type ClusterSummary, namedHeadline } from '../summary.ts'
import { type DashboardPage, type StatusTone, wayBack } from './document.ts'
import { changesSection, eventsSection, foundSection, messagesSection } from './incident-record.ts'
import { checkedAt } from './overview.ts'
import { timeElement } from './time.ts'

interface IncidentPage {
  /** The newest first. */
  readonly alerts: readonly [Alert, ...Alert[]]
  /** The alert state of its cluster; null if the history cannot be read. */
  readonly state: AlertState | null
  /** Undefined if the configuration has no such cluster, or if the incident is about `serve` itself. */
  readonly watched: { readonly cluster: LiveCluster; readonly summary: ClusterSummary } | undefined
  readonly past: IncidentPast | null
  readonly now: number
}

/** How an incident stands, and what the reader should do about it. */
interface Standing extends Headline {
  readonly word: string
  readonly mark: { readonly glyph: string; readonly tone: StatusTone }
  readonly advice: Markup
  /** Whether the advice has the current findings. */
  readonly hasFindings?: boolean
  /** Until when it stays open after a relapse. */
  readonly heldOpen?: Markup | null | undefined
}

/** An incident: what happened and when, whether it is over, and what to do. Below that are its alerts, and what changed before it. */
export const incidentPage = (input: IncidentPage): DashboardPage => {
  const { alerts, watched, past, now } = input
  const [last] = alerts
  const {
    word,
    answer,
    effect,
    mark,
    advice,
    hasFindings,
    heldOpen = null,
  } = last.status === 'firing' ? (describeOvertaken(input) ?? describeOpen(input)) : describeEnded(input)
  const title = `${word}: ${printable(answer)}`
  return {
    title,
    tone: mark.tone,
    cluster: watched?.cluster.name,
    isUnchecked: watched?.cluster.report === null,
    main: html`${wayBack(watched?.summary)}
    ${hero(mark, { answer: title, effect: printable(effect) }, [...timesOf(last, now), currentState(watched?.summary)])}
    ${heldOpen} ${section('advice', 'What to do', advice)}
    ${hasFindings ? null : foundSection(worstOf(alerts))}
    ${watched === undefined ? null : changesSection(past)} ${messagesSection(alerts, watched !== undefined)}
    ${past && eventsSection(past, last.cluster)}`,
  }
}

/** Only the next audit closes the incident of an audit, although a regular check may have seen its end. Null if none has. */
const describeOvertaken = ({ alerts: [last], state, watched }: IncidentPage): Standing | null => {
  const incident = state?.incidents.find((one) => one.last.incident === last.incident)
  if (incident === undefined || watched?.cluster.report == null || last.run === null) return null
  const audit = watched.cluster.others.find(({ run }) => run.profile === scheduleOf(incident))
  if (audit === undefined || audit.gate.passed || withoutEnded(audit, watched.cluster.report) !== null)
    return null
  return {
    word: 'Ended',
    mark: { glyph: '\u2713', tone: 'good' },
    answer: last.answer,
    effect: `A later check shows that this has ended. The incident stays open until the next run of the profile ${audit.run.profile}.`,
    advice: describeLeftovers(watched.summary),
  }
}

const describeOpen = ({ alerts: [last], state, watched }: IncidentPage): Standing => {
  const incident = state?.incidents.find((one) => one.last.incident === last.incident)
  const lull = incident?.condition && findLull(incident.condition, state?.recent ?? [])
  const report =
    incident && watched && !watched.summary.outdated ? findReport(incident, watched.cluster) : null
  const findings = report === null ? [] : findingsOf(incident, report)
  const heldOpen =
    lull &&
    html`<p id="held" class="banner">
      The outage was last seen on ${timeElement(lull.seenAt)}. Because it has returned before, the incident
      stays open ${findings.length === 0 ? null : 'at least'} until
      <strong>${timeElement(lull.until)}</strong>.
    </p>`
  if (lull != null && findings.length === 0)
    return {
      word: 'Quiet for now',
      mark: { glyph: '\u25b2', tone: 'warning' },
      answer: last.answer,
      effect: 'The outage has stopped.',
      advice: html`<p>Find out why it returned, for example in the changes below.</p>`,
      heldOpen,
    }
  // The words of a problem change without a new alert. Those of an audit or an early warning may be a part of their report only.
  const isCurrent = report !== null && report === watched?.cluster.report && isAboutGate(incident, report)
  const runbookOf = (finding: Finding): string => runbookPath(last.cluster, finding)
  const cards = findings.map((finding) => report && findingCard(printable(finding), report, { runbookOf }))
  return {
    word: 'Ongoing',
    mark:
      last.severity === 'medium' ? { glyph: '\u25b2', tone: 'warning' } : { glyph: '\u2717', tone: 'bad' },
    ...(isCurrent ? namedHeadline(last.cluster, report) : { answer: last.answer, effect: last.effect }),
    advice:
      cards.length > 0
        ? html`${cards}`
        : html`<p>${prose(printable(last.fix ?? 'Open the report of the latest message below.'))}</p>`,
    hasFindings: cards.length > 0,
    heldOpen,
  }
}

/** The latest report of the schedule that continues an incident. Early warnings come from the regular check. */
const findReport = (incident: Incident, { report, others }: LiveCluster): Report | null =>
  others.find(({ run }) => run.profile === scheduleOf(incident)) ?? report

const isAboutGate = (incident: Incident | undefined, { run, gate }: Report): boolean =>
  incident !== undefined && scheduleOf(incident) === run.profile && !gate.passed

const maxFindings = 10

const findingsOf = (incident: Incident | undefined, { findings }: Report): readonly Finding[] =>
  findings
    .filter(isCounted)
    .filter((finding) => problemsIn([finding]).some((key) => incident?.condition?.problems.includes(key)))
    .slice(0, maxFindings)

const describeEnded = ({ alerts: [last], watched }: IncidentPage): Standing => {
  const { change, unrecovered, problem, answer, effect } = last
  const about = { word: changeWordOf(last), answer: problem ?? answer }
  if (change === 'resolved' && unrecovered === undefined)
    return {
      ...about,
      mark: { glyph: '\u2713', tone: 'good' },
      effect: 'This incident is over.',
      advice: describeLeftovers(watched?.summary),
    }
  return {
    ...about,
    mark: { glyph: '\u2013', tone: 'notice' },
    effect: 'This incident is no longer reported, but no check has shown a recovery.',
    advice: html`<p>${prose(printable(`${answer}. ${effect}`))}</p>`,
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

const timesOf = ({ status, since, changedAt }: Alert, now: number): readonly Markup[] => {
  const isOpen = status === 'firing'
  const duration = elapsedToSecond((isOpen ? now : Date.parse(changedAt)) - Date.parse(since))
  return [
    html`<strong>${isOpen ? 'Open for' : 'Lasted'} ${duration}</strong>`,
    html`first seen ${timeElement(since)}`,
    ...(isOpen ? [] : [html`ended ${timeElement(changedAt)}`]),
  ]
}

const currentState = (summary: ClusterSummary | undefined): Markup | null => {
  if (summary === undefined) return null
  const { title, answer, healthy } = printable(summary)
  const link = html`<a href="${clusterPath(summary.name)}">${title}</a>`
  const state = healthy ? html`${link} now: ${answer}` : html`current state of ${link}`
  return summary.checkedAt === null ? state : html`${state}, ${checkedAt(summary)}`
}

/** The alert that names the problem of the incident at its worst. */
const worstOf = ([last, ...earlier]: IncidentPage['alerts']): Alert =>
  [last, ...earlier].find(({ status, answer }) => status === 'firing' && answer === last.problem) ??
  earlier.at(-1) ??
  last
