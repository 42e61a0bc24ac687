export { historyName, isPostgresUrl } from './location.ts'
export { type MetricId, type MetricInfo, metrics } from './metrics/metrics.ts'
export { postgresConnection, postgresSchema } from './postgres/connection.ts'
export { serviceIn } from './rules/call-observations.ts'
export { subjectsOf } from './rules/observations.ts'
export type { Period } from './rules/period.ts'
export { listProblems, noContactKey, type Problem, problemKinds } from './rules/problems.ts'
export type { HistoryOptions } from './open/access.ts'
export { copyHistory } from './open/copy-history.ts'
export type { History, RunGap, RecordedCluster, RecordedRun, Sample } from './store/history.ts'
export { historyAt, openHistory } from './open/open-history.ts'
export type {
  Decision,
  FleetParts,
  NewAlert,
  PendingAlert,
  ProblemRecord,
  StoredAlert,
  Watch,
  WatchedRun,
} from './store/watch.ts'
export { registrationsIn } from './timeline/events.ts'
export { type HistoryPage, historyReport } from './timeline/history-report.ts'
export { forecast } from './trend/forecast.ts'
export { forecastReport } from './trend/forecast-report.ts'
export { samplesOf } from './trend/samples-of.ts'
export { serviceSamples, rankRecordedServices } from './trend/service-series.ts'
export { type TrendQuery, trendReport } from './trend/trend-report.ts'
export { historyReader, type HistoryReader, withRecordedHistory } from './trend/recorded-history.ts'
export { errorSeriesIn, risesOf } from './trend/counts.ts'
export { comparePeriod } from './timeline/compare-period.ts'
export { compareRuns, listAuditChanges } from './timeline/compare-runs.ts'
