export { type ComparedRun, compare } from './compare/compare.ts'
export { type Change, type ChangeKind, type ChangeLine, describeChange, toRelease } from './compare/change.ts'
export { readRegistry } from './compare/compare-registry.ts'
export type { Difference, DiffReport } from './compare/difference.ts'
export type { MetadataChange } from '@restate-preflight/core/host'
export { compareContents } from './compare/metadata/describe-contents.ts'
export { type MetadataContents, nodesInContents } from './compare/metadata/diff.ts'
export type {
  MetadataDiffReport,
  MetadataGetReport,
  MetadataListReport,
  MetadataListRow,
  MetadataVersionsReport,
  RaftMemberRow,
} from './compare/metadata/reports.ts'
export {
  cachedVersionOf,
  cellText,
  type ComparedCell,
  compareVersions,
  type VersionRelation,
  type VersionRow,
} from './compare/metadata/versions.ts'
export { contentsOfSnapshot } from './compare/metadata/snapshot-contents.ts'
export { loadPlugins, type PluginHost, type PluginSpecifier } from './plugins/load-plugins.ts'
export { stackPosition } from './plugins/stack-position.ts'
export { planCollectors, type PlannedCollector } from './plugins/planned-collector.ts'
export { redactRecording } from './redact/redact.ts'
export type { Naming } from './redact/tokens.ts'
export {
  type AllClustersReport,
  allClustersReport,
  type AllClustersStatus,
  allClustersStatus,
  statusExitCode,
} from './report/all-clusters.ts'
export { buildReport, buildStatus } from './report/build-report.ts'
export { gateAgain } from './report/gate-again.ts'
export { concludeReport } from './report/conclude.ts'
export { historyFailureTexts, needsHistory } from './report/history-rule.ts'
export { isUnreached } from './report/required-results.ts'
export { hasOpenTargets, isAwaited, isIncomplete } from './report/gate.ts'
export type * from './show-calls/calls-report.ts'
export { type CallsInput, listCallIds, showCalls } from './show-calls/show-calls.ts'
export type * from './calls/traffic-report.ts'
export { findLetter, type Grade } from './report/grade.ts'
export type { HistoryEvent, HistoryEventKind, HistoryReport, HistoryRun } from './report/history-report.ts'
export type { JudgedCheck } from './judge/judged-check.ts'
export type { LogsReport } from './report/overview/logs.ts'
export type { MetadataServerReport, MetadataServiceReport } from './report/overview/metadata-service.ts'
export type { MetadataAccessReport } from './report/overview/metadata-store.ts'
export type { PartitionsReport } from './report/overview/partitions.ts'
export type { RegistrationReport, ServiceReport } from './report/overview/services.ts'
export {
  hasReadCalls,
  isAvailable,
  isServiceOutage,
  outageKey,
  outagesInReport,
} from './report/outages-in-report.ts'
export { pluginsOf, resultOfCheck } from './report/plugin-grades.ts'
export type { CheckResult, PluginReport } from './report/plugin-report.ts'
export type { AuditChange } from './report/report.ts'
export { parseReport } from './report/parse-report.ts'
export {
  type CheckOutcome,
  type CheckReport,
  type ClusterReport,
  type NodeReport,
  type Report,
  reportSchemaVersion,
  type StatusReport,
} from './report/report.ts'
export type { Scope, ScopePart } from './report/scope/examination.ts'
export {
  exitCodes,
  type GatePolicy,
  type PolicyRules,
  signalExitCode,
  type Verdict,
} from './report/verdict.ts'
export type {
  ForecastReport,
  LimitForecast,
  MetricReport,
  MetricUnit,
  TrendReport,
  TrendSeries,
} from './report/trend-report.ts'
export type { WaitReport, WaitStep } from './report/wait-report.ts'
export type { WaiverReport, WaiversReport } from './report/waivers-report.ts'
export { abortCause } from './abort-cause.ts'
export { type Clock, systemClock } from './clock.ts'
export { runStatus } from './run/run-status.ts'
export { runChecks } from './run/run.ts'
export type { RunInput, RunResult } from './run/run-types.ts'
export { matchesPattern } from './select/matches-pattern.ts'
export { type Plan, planChecks, type PlannedCheck } from './select/plan.ts'
export { type CollectRequest, comparedWith, recordedSource, type SnapshotSource } from './source.ts'
export { type Condition, parseCondition, conditionWords } from './wait/condition.ts'
export { waitFor, type WaitProgress } from './wait/wait-for.ts'
export { leftToAccept } from './report/left-to-accept.ts'
export { useByClock, type WaiverState } from './waive/waiver-use.ts'
export type { Waiver, WaiverSet } from './waive/waiver.ts'
export { unknownNodeText } from './unknown-node.ts'
export { howOutageEnded } from './report/outages/ending.ts'
export { withRecordedOutages } from './report/outages/recorded.ts'
export type { OutageReport } from './report/outages/outage-report.ts'
export { comparedFacts, metadataEvents } from './compare/metadata/metadata-events.ts'
export type { MetadataEvent } from './report/history-report.ts'
export type { MetadataStoreReport } from './report/overview/index.ts'
export { matchesSelector } from './select/plan.ts'
export {
  type BanHistory,
  type BanHistorySource,
  describeComparison,
  type HistoryComparison,
} from './select/ban-history.ts'
export { canForbidRestarts } from './select/plan.ts'
export { describeOtherCluster, selectCluster } from './waive/waiver-cluster.ts'
export { withDeadline } from './with-deadline.ts'
export { listChangedFindings } from './compare/compare-findings.ts'
export { leftOutTexts } from './select/plan.ts'
