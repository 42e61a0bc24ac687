import { elapsed } from '@restate-preflight/core/host'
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
 * Gives the outages of handlers the start and the symptom that a history has. A single run takes both from the calls that describe the
 * outage best, and these change, for example between failing calls and the calls that wait for their keys.
 */
export const withRecordedOutages = (report: Report, recorded: readonly RecordedOutage[]): Report => {
  const { cluster, run } = report
  const { impact, services } = cluster
  if (cluster.outages === undefined) return report
  const restate = <Text extends Pick<OutageReport, 'problem' | 'effect'>>(
    text: Text,
    outage: OutageReport,
  ): Text => {
    const own = recorded.find(({ key }) => key === outageKey(outage))
    if (own === undefined || outage.kind !== 'handler') return text
    const age = elapsed(Date.parse(run.endedAt) - Date.parse(own.since))
    return {
      ...text,
      problem: text.problem.replace(symptom, (now) => symptom.exec(own.title)?.[0] ?? now),
      effect: text.effect.replace(/^For [^.]*\./u, `For ${age}.`),
    }
  }
  const outages = cluster.outages.map((outage): OutageReport => {
    const since = recorded.find(({ key }) => key === outageKey(outage))?.since
    return outage.since === null || since === undefined ? outage : { ...restate(outage, outage), since }
  })
  const titles = new Map(cluster.outages.map(({ problem }, index) => [problem, outages[index]?.problem]))
  const retitle = <Row extends { readonly problem: string | null }>(row: Row): Row => ({
    ...row,
    problem: titles.get(row.problem ?? '') ?? row.problem,
  })
  const [first] = cluster.outages
  const { traffic } = services ?? {}
  return {
    ...report,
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

/** The two ways in which `handlerProblem` says that calls do not succeed. Slow calls still do, so their words are kept. */
const symptom = / (?:fail|are stuck)$/u
