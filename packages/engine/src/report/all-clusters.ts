import type { ClusterState } from '@restate-preflight/core'
import type { AbortCause } from '@restate-preflight/core/host'
import { reportSchemaVersion, type Report, type ReportSchemaVersion, type StatusReport } from './report.ts'
import { exitCodes, signalExitCode, type Verdict } from './verdict.ts'

/** The result of `check --all`. Within a major version, fields are only added. */
export interface AllClustersReport {
  readonly schemaVersion: ReportSchemaVersion
  /** The exit code of the first report. */
  readonly exitCode: number
  /** A report for each configured cluster, worst first. Its name in the configuration is `run.cluster`. */
  readonly reports: readonly Report[]
}

/** The result of `status --all`. Within a major version, fields are only added. */
export interface AllClustersStatus {
  readonly schemaVersion: ReportSchemaVersion
  readonly exitCode: number
  /** A report for each configured cluster, worst first. Its name in the configuration is `run.cluster`. */
  readonly reports: readonly StatusReport[]
}

/** Sorts by exit code (interrupted, failed, inconclusive, passed), then by verdict and the number of stopped partitions. */
export const allClustersReport = (reports: readonly Report[]): AllClustersReport => {
  const sorted = worstFirst(
    reports,
    ({ gate }) => exitCodesWorstFirst.indexOf(gate.exitCode),
    ({ verdict }) => verdictsWorstFirst.indexOf(verdict),
  )
  return {
    schemaVersion: reportSchemaVersion,
    exitCode: sorted[0]?.gate.exitCode ?? exitCodes.inconclusive,
    reports: sorted,
  }
}

/** Sorts by state, then by the number of stopped partitions. */
export const allClustersStatus = (
  reports: readonly StatusReport[],
  abortedBy: AbortCause | null,
): AllClustersStatus => ({
  schemaVersion: reportSchemaVersion,
  exitCode: statusExitCode(reports, abortedBy),
  reports: worstFirst(reports, ({ cluster }) => stateRanks[cluster.lifecycle.state]),
})

/** Inconclusive if no node of a cluster answered, whatever the state of the others. */
export const statusExitCode = (reports: readonly StatusReport[], abortedBy: AbortCause | null): number =>
  signalExitCode(abortedBy) ??
  (reports.some(({ cluster }) => cluster.lifecycle.state === 'no-contact')
    ? exitCodes.inconclusive
    : exitCodes.passed)

const worstFirst = <R extends StatusReport>(
  reports: readonly R[],
  ...ranks: readonly ((report: R) => number)[]
): readonly R[] => {
  const all = [...ranks, ({ cluster }: R) => -cluster.impact.stoppedPartitions]
  return reports.toSorted((a, b) => all.map((rank) => rank(a) - rank(b)).find((order) => order !== 0) ?? 0)
}

const exitCodesWorstFirst: readonly number[] = [
  exitCodes.interrupted,
  exitCodes.terminated,
  exitCodes.failed,
  exitCodes.inconclusive,
  exitCodes.passed,
]

const verdictsWorstFirst: readonly Verdict[] = ['failing', 'inconclusive', 'degraded', 'ok']

const stateRanks: Readonly<Record<ClusterState, number>> = {
  'no-contact': 0,
  split: 1,
  'metadata-unavailable': 2,
  degraded: 3,
  bootstrapping: 4,
  forming: 5,
  provisioning: 6,
  unprovisioned: 7,
  reconfiguring: 8,
  'not-examined': 9,
  serving: 10,
}
