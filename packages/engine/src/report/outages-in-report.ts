import type { OutageReport } from './outages/outage-report.ts'
import type { ClusterReport, StatusReport } from './report.ts'

/** Whether a run counts as available: the cluster answered, and there was no outage. It does not depend on the gate or on waivers. */
export const isAvailable = (report: Pick<StatusReport, 'cluster'>): boolean =>
  report.cluster.lifecycle.state !== 'no-contact' && outagesInReport(report).length === 0

/** The outages of a report. One of an earlier version has no list, and only shows its first outage. */
export const outagesInReport = ({
  cluster,
  scope,
}: Pick<StatusReport, 'cluster' | 'scope'>): readonly OutageReport[] => {
  if (cluster.outages !== undefined) return cluster.outages
  const { problem, effect, nodes } = cluster.impact
  if (problem === null || cluster.lifecycle.state === 'no-contact') return []
  const lacksIngress = scope?.calls.status === 'not-examined' && scope.calls.reason === problem
  return [{ kind: lacksIngress ? 'ingress' : earlierKindOf(cluster), problem, effect, nodes, since: null }]
}

/** Whether a run could have seen an outage of a service. A report of an earlier version has no scope. */
export const hasReadCalls = ({ scope }: Pick<StatusReport, 'scope'>): boolean =>
  scope === undefined || (scope.services.status === 'examined' && scope.services.isInDoubt !== true)

/** What identifies an outage from run to run, while its words change: `partitions`, `handler Cart/add`. */
export const outageKey = ({ kind, service, handler }: OutageReport): string =>
  service === undefined ? kind : `${kind} ${service}${handler === undefined ? '' : `/${handler}`}`

/** Whether an outage, or its key, is about services. All others can affect any call. */
export const isServiceOutage = (outage: Pick<OutageReport, 'kind'> | string): boolean => {
  const [kind] = (typeof outage === 'string' ? outage : outage.kind).split(' ')
  return kind === 'handler' || kind === 'service'
}

const earlierKindOf = ({ lifecycle: { state }, impact }: ClusterReport): OutageReport['kind'] => {
  if (impact.stoppedPartitions > 0) return 'partitions'
  if (state === 'metadata-unavailable') return 'metadata'
  if (['split', 'unprovisioned', 'provisioning', 'forming', 'bootstrapping'].includes(state)) return 'cluster'
  return impact.nodes.length > 0 ? 'ingress' : 'service'
}
