import { nodeName } from '@restate-preflight/core'
import type { AllClustersStatus, StatusReport } from '@restate-preflight/engine'
import { changedPlaces, type WatchedChange } from '../metadata/watch.ts'

/** The changed states of clusters and nodes. */
export const statusChanges = (
  before: StatusReport | AllClustersStatus,
  after: StatusReport | AllClustersStatus,
): readonly WatchedChange[] => changedPlaces(states(before), states(after))

const states = (status: StatusReport | AllClustersStatus): ReadonlyMap<string, string> =>
  new Map(
    'reports' in status
      ? status.reports.flatMap((report) => statesOf(report, `${report.run.cluster}: `))
      : statesOf(status, ''),
  )

const statesOf = (
  { cluster: { lifecycle, impact, nodes }, failures = [] }: StatusReport,
  prefix: string,
): readonly (readonly [string, string])[] => [
  [`${prefix}cluster`, `${lifecycle.state}${impact.problem === null ? '' : ` (${impact.problem})`}`],
  [`${prefix}failing checks`, [...new Set(failures.map(({ check }) => check))].sort().join(', ') || 'none'],
  ...nodes.map((node) => [`${prefix}${nodeName(node)}`, node.state] as const),
]
