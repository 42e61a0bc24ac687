/**
 * What the built-in checks share besides the main entry: questions about a cluster and its versions, advice and quantities.
 * @packageDocumentation
 */
export { kubectl, restate } from './steps/command.ts'
export {
  notReadyText,
  openThePorts,
  operatorResourceOf,
  type ResourceName,
  stepsToInspect,
  stepToDescribe,
  whyNotReady,
} from './error/operator.ts'
export { failingPods, stepsForFailingPods } from './checks/pod-steps.ts'
export { noteOnChangedSteps } from './calls/other-code.ts'
export { type BrokenRelease, registerAgain, stepToReplaceCode } from './advice/replace-code.ts'
export { planRollback, type Rollback } from './advice/rollback.ts'
export { stepsToGoBack, stepsToRepair } from './advice/rollback-steps.ts'
export { type CallChange, changeCalls, killAndRestart, listChildCalls } from './calls/call-commands.ts'
export { type CallEnding, describeEnding, endingEffects, type WorkNames } from './calls/endings.ts'
export { noteOnPause, noteOnProtocol, stepsToMove, stepsToMoveSafely } from './calls/moves.ts'
export { type CallQuery, type CallSelection, invokedStatuses, selectionOf } from './calls/selection.ts'
export { brokenPaths, ingressNodes, wasExamined } from './cluster/broken-paths.ts'
export { offsetText, wrongClocks } from './cluster/clocks.ts'
export { leaderPositions } from './cluster/leader-progress.ts'
export { canCreateLogs } from './cluster/new-logs.ts'
export { newestView } from './cluster/newest-view.ts'
export { newestRaftConfiguration, raftConfigurations, raftMembers } from './cluster/raft.ts'
export { loopingNodes } from './cluster/restart-loop.ts'
export { logServerReadiness } from './what-if/role-readiness.ts'
export {
  compareDestinations,
  readTrimDelayMs,
  type SnapshotDestinations,
} from './cluster/snapshot-destinations.ts'
export { type SplitPartition, splitPartitions, startsOnOneNode } from './cluster/split-logs.ts'
export { errorCodes } from './error/catalogue.ts'
export { errorName } from './error/meaning.ts'
export { isGatewayFailure } from './facts/silence.ts'
export type { DailyCount, MetadataEdit, Setback, TypedMetadata } from './facts/earlier-run-facts.ts'
export { parseByteSize } from './input/byte-size.ts'
export { clusterCanBecome } from './lifecycle/cluster-states.ts'
export { movedNodes } from './lifecycle/moved-nodes.ts'
export { nodeCanBecome } from './lifecycle/node-states.ts'
export { isSilent } from './cluster/states-in.ts'
export { repeatedElections, type TermReading } from './members/elections.ts'
export { type Members, membersOf } from './members/members.ts'
export { meanText, slownessText } from './members/weakness.ts'
export {
  findValueLimit,
  metadataSizeLimit,
  type ValueLimit,
  valueLimitIn,
} from './metadata/metadata-size-limit.ts'
export { type ControllerPatience, findControllerPatience } from './cluster/controller-settings.ts'
export { findSnapshotsAhead, type LogFacts } from './cluster/partition-snapshots-ahead.ts'
export { changeText } from './model/change.ts'
export { changesOfEdit } from './metadata/edits.ts'
export { compareFeatures } from './metadata/feature-sighting.ts'
export { cachedKeys, cachedVersion, isCachedKey } from './metadata/places.ts'
export { defaultOutageLimit } from './calls/judge/limits.ts'
export { handlerHistory, isUsualPolling } from './calls/history.ts'
export type { HandlerOutage } from './model/outage.ts'
export { hasCode, wasNotRequested } from './error/has-code.ts'
export { hasAbility, isBefore, minorOf, releasesOfMinor, versionsWith } from './versions/lookup.ts'
export type { Ability } from './versions/release.ts'
export { releases } from './versions/releases.ts'
export { rejectedDeployments } from './versions/service-protocol.ts'
export { findNeededSlowNode, findNeededStuckMember, type NeededSlowNode } from './what-if/weak-nodes.ts'
export { isLeaving } from './what-if/kept-out.ts'
export { remediesFor, segmentAfter, unfreezeElections } from './what-if/index.ts'
export { listNodes } from './snapshot/node-names.ts'
export {
  bytesText,
  dayMs,
  elapsed,
  formatDuration,
  periodText,
  restateDurationMs,
} from './words/quantities.ts'
export { isRecord } from './words/unknown-values.ts'
export { instantOf } from './model/instant.ts'
export { firstOf } from './words/words.ts'
export { isReplayed } from './versions/sdks.ts'
export { failedUploadsOf } from './members/uploads.ts'
export { findNewerVersion } from './versions/newer-version.ts'
