import { formatUtcSecond } from '@restate-preflight/core/host'
import {
  type AuditChange,
  type Change,
  compare,
  type ComparedRun,
  type DiffReport,
  listChangedFindings,
  type Report,
  toRelease,
} from '@restate-preflight/engine'
import { knownAt } from '../rules/follow.ts'
import { identityOf } from '../rules/identity.ts'
import { isPartialRun } from '../partial-run.ts'
import type { Period } from '../rules/period.ts'
import type { History } from '../store/history.ts'
import { eventsOf, hasOwnEvent, type TimedEvent } from './events.ts'
import { listFindingChanges } from './finding-changes.ts'

/** What has changed between two recorded runs, with what the runs in between have seen. */
export const compareRuns = async (history: History, before: Report, after: Report): Promise<DiffReport> => {
  const [from, until] = [Date.parse(before.run.endedAt), Date.parse(after.run.endedAt)]
  const [earlier, later] = [await history.find(identityOf(before)), await history.find(identityOf(after))]
  if (later === undefined || earlier?.id !== later.id || from > until)
    return compare(toSide(before), toSide(after))
  const periods = await history.periods(later.id, { from })
  const known = periods.filter(({ since }) => since <= until).map((period) => knownAt(period, until))
  return { ...compareOverTime(before, after, { periods: known, from }), cluster: later.name }
}

/** The differences between two reports, with the events that these periods have after `from`. */
export const compareOverTime = (
  before: Report,
  after: Report,
  { periods, from }: { readonly periods: readonly Period[]; readonly from: number },
): DiffReport => {
  const all = eventsOf(periods, 0)
  const outages = all
    .filter(({ kind, value }) => kind === 'outage' || (kind === 'cluster' && unavailable.includes(value)))
    .map(({ runAt: _, ...event }) => ({ ...event, run: null }))
  const knewServices = before.cluster.services?.registrations !== undefined
  // A registration is an event of the first run that saw it, whatever the clock of the server says.
  const events = all.filter(
    ({ kind, since, runAt }) =>
      runAt > from && (kind !== 'deployment' || knewServices || Date.parse(since) > from),
  )
  const findings = listFindingChanges(periods, from, {
    compared: listChangedFindings(before, after),
    reports: [before, after],
  })
  return {
    ...compare(toSide(before), toSide(after), { events: events.flatMap(toChange), findings }),
    outages,
  }
}

/** The same as the list at the end of an audit. */
export const listAuditChanges = async (
  history: History,
  before: Report,
  after: Report,
): Promise<readonly AuditChange[]> =>
  (await compareRuns(history, before, after)).lines.map(({ outcome, text }) => ({ kind: outcome, text }))

/** The states whose event stands for an outage. */
const unavailable = ['no-contact', 'split', 'metadata-unavailable']

const toSide = (report: Report): ComparedRun => ({
  name: `run ${report.run.id.slice(0, 8)} (${formatUtcSecond(report.run.endedAt)})`,
  kind: 'report',
  report,
  isGraded: !isPartialRun(report),
})

/** The two reports show the versions, the restarts and the voters. */
const toChange = (event: TimedEvent): Change | [] => {
  if (event.registration !== undefined) return toRelease(event.registration)
  if (event.change === undefined || hasOwnEvent(event) || event.change.what === 'voters') return []
  const { key, subject, what, before, after } = event.change
  return {
    kind: what === 'node' ? 'node' : 'metadata',
    area: 'metadata-key',
    id: key,
    subject,
    what,
    before,
    after,
  }
}
