/** The parts from which `deployments`, `maintenance` and `node-settings` build their answers. */
export { weighted } from './calls/call-figures.ts'
export { deploymentsMatching, findDeployment } from './calls/find-deployment.ts'
export { reasoningOf } from './calls/reasoning.ts'
export { trafficOf } from './calls/traffic.ts'
export { type KnownMember, withMemberReads } from './run/member-reads.ts'
export { type Decide, type Done, done, type Moment, type Next, type NextRead } from './drive/decide.ts'
export { drive, type DriveInput } from './drive/drive.ts'
export { repeatUntil } from './drive/repeat-until.ts'
export type { ReadRequest, TimedRead, Timeline } from './drive/timeline.ts'
export { findComparisonError } from './select/ban-history.ts'
export { repeatAfterStrayError } from './judge/stray-errors.ts'
export { withoutExplained } from './judge/explained.ts'
export { draftsIn, type JudgedPlan, judgeSnapshot } from './judge/judge.ts'
export { findEvidence, noEvidence } from './report/evidence.ts'
export { compareFindings, findingsOf } from './report/findings.ts'
export { severityOf, usualSeverityOf } from './judge/judged-check.ts'
export type { ReportSchemaVersion } from './report/report.ts'
export { sampleText } from './report/scope/services.ts'
export { unreadText } from './report/scope/unread.ts'
export { confirming, type RecheckProgress } from './run/confirm/confirm.ts'
export { comparedWithEarlier, derivedFacts, factsInDoubt } from './run/confirm/derived-facts.ts'
export { isInDoubt } from './run/confirm/doubt.ts'
export { fullRequest } from './run/decide/requests.ts'
export { overdueViews } from './run/overdue-views.ts'
export { silentNodes } from './run/sightings.ts'
export { listGuards } from './select/plan.ts'
export { shortList } from './short-list.ts'
export { everyRunReads } from './source.ts'
export { type Blocker, exitCodeByAnswer } from './report/steps/answer.ts'
export { operatorNotes } from './report/steps/operator-notes.ts'
export { checksOfStep, judgeStep, type StepResults } from './report/steps/step-checks.ts'
export { choicesText } from './unknown-node.ts'
export { whyCallsWait } from './wait/not-serving.ts'
export { coverOf } from './waive/cover.ts'
export { holdingIn } from './report/waivers-in-use.ts'
export { guardsAmong } from './report/restart-ban.ts'
export {
  acceptsNoHistory,
  isForbidden,
  judgeRestarts,
  nameBanToAccept,
  type RestartAnswer,
  type RestartEvidence,
  type RestartGap,
} from './report/judge-restarts.ts'
export type { RestartBan } from './report/restart-ban.ts'
export { listComparingGuards, searchBans } from './run/ban-search.ts'
