/**
 * For programs that read clusters, run checks or print reports. It may change in any release.
 * @packageDocumentation
 */
export { actionText, commandOf, draftOf, firstSteps, toAction, type MarkedAction } from './steps/action.ts'
export { commandLines } from './advice/command-lines.ts'
export { changeEach, listCalls } from './calls/call-commands.ts'
export { type Move, moveOf, withoutOtherCaveats } from './calls/moves.ts'
export { commandText, redirectionText } from './steps/command.ts'
export { isWrite, listEffects } from './advice/command-effects.ts'
export { cautionFor } from './advice/dangerous-steps.ts'
export { trimsAtOnce } from './advice/delayed-trims.ts'
export { findDownNodes, keepSafeSteps } from './advice/safe-steps.ts'
export { findHoldings, isDrained, nodesetOf } from './what-if/holdings.ts'
export {
  distinctSteps,
  maxPodsInAdvice,
  podsIn,
  stepsInPods,
  stepToDiagnose,
  type ServerStep,
} from './checks/pod-steps.ts'
export { noteOnAlikeSteps, noteOnPreviousCode } from './calls/other-code.ts'
export { selectionArguments } from './calls/selection-arguments.ts'
export { addressArgument, addressQuery, stepsToFindAddress } from './advice/whole-address.ts'
export { whenToStayAt } from './advice/replace-code.ts'
export { askToRollBack, callsOfRollback, noteOnWaits, type SeenCalls } from './advice/rollback-steps.ts'
export { shellWord } from './steps/shell-word.ts'
export { callErrorModes } from './calls/error-codes.ts'
export { handlerKey } from './calls/handler-key.ts'
export type { CodeUnderTest } from './calls/judge/code-under-test.ts'
export { describeCalls, durationText, mainPosition } from './calls/judge/describe.ts'
export { changedAgo, startedAgo } from './calls/judge/ages.ts'
export { needsMoreCalls, lateGroups } from './calls/judge/first-look.ts'
export { doubtRules, judgeRules, outageRules } from './calls/judge/rules.ts'
export { freshSeconds, thresholds } from './calls/judge/thresholds.ts'
export { type HandlerVerdict, handlerVerdicts, retainsCalls } from './calls/judge/handler-verdicts.ts'
export { verdictsIn } from './calls/judge/verdicts-in.ts'
export { quantileSeconds, countOf, countOlder, isOpen } from './calls/judge/series.ts'
export { withoutAddressFlag } from './error/address-steps.ts'
export { jsonErrorPosition } from './error/json-position.ts'
export { fixedShare, pValueOf } from './calls/judge/shares.ts'
export { minRetentionMs, retentionMsOf } from './calls/retention.ts'
export { roundedSeconds } from './calls/rounded-seconds.ts'
export { positionOf, positionText } from './calls/positions.ts'
export { type CallPlace, type CallReader, type DescribedCall, sqlText } from './calls/selection.ts'
export { builtinNamespaces, isBuiltin, isBuiltinServiceCheck, isCustomCheck } from './checks/builtin.ts'
export { neededFacts, pluginOf } from './checks/check.ts'
export { type Collector, collectorOf, type PluginFact } from './checks/collector.ts'
export { hasCode, isIngressDenied, isSkipped, wasCutShort } from './error/has-code.ts'
export { deepFreeze } from './checks/deep-freeze.ts'
export {
  compareSeverity,
  type Confirmation,
  severities,
  type WaivedBy,
  worstSeverity,
} from './checks/finding.ts'
export { type FindingText, inSingular, placeholdersIn, listTemplates } from './checks/message.ts'
export { resolveOptions } from './checks/option.ts'
export { plainJson } from './checks/plain-json.ts'
export {
  isCounted,
  isHiddenByWaiver,
  loweringGrade,
  type Standing,
  standingOf,
  standings,
} from './checks/standing.ts'
export { collectorsOf, pluginApiVersion, pluginDefect, readPage } from './checks/plugin.ts'
export { fillMessage, renderMessage } from './checks/render-message.ts'
export { isStandardSchema } from './checks/standard-schema.ts'
export { hasResults } from './cluster/broken-paths.ts'
export { listRanges } from './steps/list-ranges.ts'
export { reconfigureLogs } from './what-if/reconfigure-logs.ts'
export { quorumsWithoutSlow } from './what-if/weak-nodes.ts'
export { closedLogs } from './what-if/closed-logs.ts'
export { type Dispute, disputesIn } from './cluster/disputes.ts'
export { type Gateway, identifyingAddress, kubernetesAddress, type Passage } from './cluster/gateway.ts'
export { progressOf, waitingLeaders } from './cluster/leader-progress.ts'
export { canPlaceReplicas, isActiveWorkerNode } from './cluster/quorum.ts'
export { viewWithRaftLeader } from './cluster/raft.ts'
export { loopRestarts } from './cluster/restart-loop.ts'
export { type StoppedPartition, stoppedPartitions, stuckPartitions } from './cluster/stopped-partitions.ts'
export type { AbortCause } from './error/abort-cause.ts'
export { errorCatalogue, errorCodes, errorGroups, errorLayers, isErrorCode } from './error/catalogue.ts'
export { fileProblem, orNotWritten } from './error/file-problem.ts'
export { isProgramMissing } from './error/missing-program.ts'
export { actionsFor, meaningOf } from './error/meaning.ts'
export { toErrorRecord } from './error/preflight-error.ts'
export { errorKind, isDown } from './facts/silence.ts'
export { evaluateCheck } from './evaluate/evaluate.ts'
export type { EvaluationInput, Judgement, Outcome, Reading } from './evaluate/outcome.ts'
export { findOutcomeOutsideScope } from './evaluate/outside.ts'
export { fileThatCreated, messageWithPlace } from './evaluate/place.ts'
export {
  isAboutServices,
  isAboutStep,
  isWithoutNodes,
  noFabricAddress,
  onlyForSteps,
  outOfScope,
  singleAddressOnly,
  whyServicesAreLeftOut,
} from './evaluate/scope.ts'
export { checkCostText, costOf, requestsOf, typicalSize } from './checks/cost.ts'
export {
  deploymentFacts,
  type HandlerContract,
  type IgnoredOption,
  type Manifest,
  type Registration,
  type RegistrationOutcome,
  type Retries,
  type ServiceContract,
  type Times,
  type TimeSetting,
  timeSettings,
} from './facts/deployment-facts.ts'
export type { LimitArrival } from './facts/earlier-run-facts.ts'
export { declareFact } from './facts/fact.ts'
export type { BrokenLogLinks } from './facts/facts.ts'
export {
  allSettings,
  type AllSettings,
  type DeclaredSetting,
  findDeclaredSetting,
} from './facts/node-setting.ts'
export { describeUnlistedSetting, refuseUnlistedSettings } from './evaluate/listed-settings.ts'
export { maskSetting } from './secrets/mask-setting.ts'
export { hostFacts, originOf, withSources } from './facts/host-facts.ts'
export type {
  Journal,
  JournalRead,
  JournalStep,
  PinnedCall,
  ReplayAnswer,
  Replayer,
  ReplaySelection,
  StepKind,
} from './facts/replay.ts'
export type { Restarts } from './facts/restarts-fact.ts'
export { serviceFacts } from './facts/service-facts.ts'
export { refuseUnknownVersion } from './input/format-version.ts'
export { maxJsonBytesPerCharacter, measureJson } from './input/json-size.ts'
export { looksLikeDatabase } from './input/looks-like-database.ts'
export { askedPauseMs } from './input/retry-after.ts'
export { isServiceName } from './input/service-name.ts'
export { clusterStateTable } from './lifecycle/cluster-states.ts'
export { lifecycleFacts } from './lifecycle/cluster-view.ts'
export { markReportedLosses } from './metadata/reported-losses.ts'
export { earlierSnapshotOf, lastReadFacts, withEarlierSnapshot } from './lifecycle/earlier-snapshot.ts'
export { lifecycleOf } from './lifecycle/lifecycle-of.ts'
export { nodeStateTable } from './lifecycle/node-states.ts'
export { type ProvisionReview, reviewProvisioning } from './lifecycle/provision-review.ts'
export { type ReviewLine, reviewTopics } from './lifecycle/review-line.ts'
export { stateDescription, stateDiagram, statePage } from './lifecycle/state-page.ts'
export { clusterStates, nodeStates, rejoiningSeconds, type Stage } from './model/state.ts'
export { canFollow, stageReached } from './lifecycle/transition.ts'
export {
  bodyVersionOf,
  type MetadataContent,
  type MetadataObject,
  type PlainMetadata,
  type MetadataSummary,
  modifiedAtOf,
} from './metadata/content.ts'
export {
  changesOf,
  changeText,
  type MetadataChange,
  namedPropertyText,
  type Property,
  propertyText,
  sideBySide,
  subjectText,
} from './model/change.ts'
export { diffEpoch } from './metadata/diff/diff-epoch.ts'
export { diffLogs } from './metadata/diff/diff-logs.ts'
export { diffNodes } from './metadata/diff/diff-nodes.ts'
export { diffPartitions } from './metadata/diff/diff-partitions.ts'
export { impossibleChanges } from './metadata/diff/impossible-changes.ts'
export { admitLogServers } from './what-if/kept-out.ts'
export {
  type CachedKey,
  cachedVersionNames,
  listMetadataKeys,
  laterKeys,
  wellKnownKeys,
} from './metadata/places.ts'
export {
  type MetadataAt,
  type MetadataNode,
  metadataPlaces,
  type MetadataReading,
  type VersionCell,
} from './metadata/reading.ts'
export { mayHoldSecrets } from './metadata/secret-keys.ts'
export type { BrokenPath } from './model/broken-path.ts'
export { handlerDoubts, handlerOutages, handlerProblem } from './outages/handlers.ts'
export { isProbed } from './outages/ingress.ts'
export type { ClusterOutage } from './model/outage.ts'
export { outagesIn, storeIsEmpty } from './outages/outages-in.ts'
export { composeCheckPage, confirmationOf } from './page/check-page.ts'
export { composeErrorPage } from './page/error-page.ts'
export { markdownTable } from './page/markdown-table.ts'
export {
  type AlertConfig,
  type AlertFormat,
  alertFormats,
  type CheckConfig,
  type ClusterConfig,
  type CollectorConfig,
  type ConfirmMode,
  confirmModes,
  type FailOn,
  type FailOnUnknown,
  type HistoryConfig,
  type OutageConfig,
  type PolicyConfig,
  type ProfileConfig,
  type ServeConfig,
} from './settings/config.ts'
export type { WaiverEntry } from './settings/waiver-file.ts'
export { capturableFacts, completeCapture } from './metadata/capture.ts'
export {
  type CaptureNote,
  foundationFacts,
  parseRecording,
  type Recording,
  type Redaction,
  type SnapshotCost,
  factOf,
  snapshotFormat,
  snapshotSchemaVersion,
} from './snapshot/snapshot.ts'
export { collectedAt, ofCluster, withFacts } from './snapshot/with-facts.ts'
export { firstWith, releasesBetween, splitHotfix } from './versions/lookup.ts'
export type { Migration, Release, SettingChange } from './versions/release.ts'
export { acceptedProtocols } from './versions/service-protocol.ts'
export { needsReadOfUploads } from './members/uploads.ts'
export { type DelayedSends, delayedSends, storedCalls, type StoredCalls } from './versions/stored-calls.ts'
export {
  beforeStep,
  brokenBeside,
  destinationOf,
  isHidden,
  type LargestSets,
  largestSets,
  partsOf,
  runningNodes,
  spareLogServer,
  type Tolerance,
  toleranceOf,
} from './what-if/index.ts'
export {
  type Decoder,
  decoderOf,
  type ErrorWords,
  isReplayed,
  type Sdk,
  sdkOf,
  sdks,
} from './versions/sdks.ts'
export { nearestWord } from './words/nearest-word.ts'
export { listNodes } from './snapshot/node-names.ts'
export {
  ageText,
  bytesText,
  dayMs,
  elapsed,
  elapsedToSecond,
  formatDuration,
  hourMs,
  percent,
  periodText,
  secondsText,
  restateDurationMs,
  withSeparators,
} from './words/quantities.ts'
export { codeOf, isRecord, messageOf } from './words/unknown-values.ts'
export {
  hasUnencodedPassword,
  unencodedPasswordText,
  withoutCredentials,
} from './secrets/without-credentials.ts'
export { type DeclaredFields, maskData } from './secrets/mask-data.ts'
export { explainMask } from './secrets/mask-note.ts'
export { maskFlag, maskServices } from './secrets/mask-services.ts'
export { isMasked, maskAddress, maskText, maskTexts } from './secrets/mask-text.ts'
export { isSecretName } from './secrets/names.ts'
export { mask } from './secrets/span.ts'
export {
  findEarliest,
  findLatest,
  formatDate,
  formatTime,
  formatUtcMinute,
  formatUtcSecond,
  instantOf,
  truncateToSecond,
} from './model/instant.ts'
export { capitalized } from './words/words.ts'
export { whyTooOld } from './versions/too-old.ts'
export { shownSetting, withheldSetting } from './metadata/shown-setting.ts'
export { memberReadOf } from './members/member-read.ts'
export { readStoreMembers, termReadingOf, describeStoreWeakness } from './members/weakness.ts'
export type { LargeValues } from './metadata/large-values.ts'
export { describeNewerRelease, describeNewerVersion, findLastKnown } from './versions/newer-version.ts'
export { acceptPlugin, refuseDuplicateChecks } from './checks/accept-plugin.ts'
export { findAllPartitionSnapshotsAhead } from './cluster/partition-snapshots-ahead.ts'
export { uncomparedFields, unorderedLists } from './metadata/same-content.ts'
