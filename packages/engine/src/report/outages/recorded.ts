import type { Finding } from '@restate-preflight/core'
import { capitalized, elapsed } from '@restate-preflight/core/host'
import { outageKey } from '../outages-in-report.ts'
import type { Report } from '../report.ts'
import type { OutageReport } from './outage-report.ts'

/** What a history has about an outage that goes on. */
interface RecordedOutage {
  /** Its `outageKey`. */
  readonly key: string
  readonly title: string
  readonly since: string
}

/**
 * Gives the outages of handlers, and the findings that name them, the start and the title that a history has. A single run takes both from the calls that describe the
 * outage best, and these change, for example between failing calls and the calls that wait for their keys.
 */
export const withRecordedOutages = (report: Report, recorded: readonly RecordedOutage[]): Report => {
  const { cluster, run } = report
  const { impact, services, outages: seen } = cluster
  if (seen === undefined) return report
  const restate = <Text extends Pick<OutageReport, 'problem' | 'effect'>>(
    text: Text,
    outage: OutageReport,
  ): Text => {
    const own = recorded.find(({ key }) => key === outageKey(outage))
    if (own === undefined || outage.kind !== 'handler') return text
    const age = elapsed(Date.parse(run.endedAt) - Date.parse(own.since))
    return {
      ...text,
      problem: keepWords(text.problem, own.title, mayAffectAll(outage, own.since, report)),
      effect: text.effect.replace(/^For [^.]*\./u, `For ${age}.`),
    }
  }
  const outages = seen.map((outage): OutageReport => {
    const since = recorded.find(({ key }) => key === outageKey(outage))?.since
    return outage.since === null || since === undefined ? outage : { ...restate(outage, outage), since }
  })
  const titles = new Map(seen.map(({ problem }, index) => [problem, outages[index]?.problem]))
  const retitle = <Row extends { readonly problem: string | null }>(row: Row): Row => ({
    ...row,
    problem: titles.get(row.problem ?? '') ?? row.problem,
  })
  const findings = report.findings.map((finding): Finding => {
    const named = outages[seen.findIndex(({ problem }) => capitalized(problem) === finding.summary)]
    if (named?.since == null || finding.history === undefined) return finding
    return {
      ...finding,
      summary: capitalized(named.problem),
      history: { ...finding.history, since: named.since },
    }
  })
  const [first] = seen
  const { traffic } = services ?? {}
  return {
    ...report,
    findings,
    cluster: {
      ...cluster,
      outages,
      impact:
        first === undefined || impact.problem === null
          ? impact
          : restate({ ...impact, problem: impact.problem }, first),
      ...(services &&
        traffic && {
          services: {
            ...services,
            traffic: {
              ...traffic,
              handlers: traffic.handlers.map(retitle),
              services: traffic.services.map(retitle),
            },
          },
        }),
    },
  }
}

/** Words the problem of a run like the recorded title, unless the handler does clearly better now. */
const keepWords = (problem: string, title: string, isStillAll: boolean): string => {
  const worded = problem.replace(symptom, (now) => symptom.exec(title)?.[0] ?? now)
  return isStillAll && title.startsWith('all ') ? worded.replace(/^many /u, 'all ') : worded
}

/** The newest calls of a handler do not count as bad yet, so a lower share only shows an improvement if calls also succeed. */
const mayAffectAll = (
  { service, handler, level }: OutageReport,
  since: string,
  { cluster, run }: Report,
): boolean => {
  if ((level?.share ?? 0) >= nearlyAll) return true
  const { handlers = [], stepSeconds = 0 } = cluster.services?.traffic ?? {}
  const calls = handlers.find((one) => one.service === service && one.handler === handler)
  if (calls?.isRetained !== true) return false
  const isLastStepWithin = Date.parse(run.endedAt) - Date.parse(since) >= stepSeconds * 1_000
  return !isLastStepWithin || calls.series?.medianMs.at(-1) == null
}

const nearlyAll = 0.9

/** The two ways in which `handlerProblem` says that calls do not succeed. Slow calls still do, so their words are kept. */
const symptom = / (?:fail|are stuck)$/u
