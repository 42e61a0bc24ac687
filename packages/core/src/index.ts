/**
 * What authors of checks use: definitions, facts, findings and the rules of quorums.
 * @packageDocumentation
 */
export type { Action, ActionDraft, ActionText } from './steps/action.ts'
export { type Command, preflight, restatectl } from './steps/command.ts'
export {
  type Absence,
  type Applies,
  type Check,
  type CheckContext,
  type CheckDefinition,
  type CheckSettings,
  defineCheck,
  type FactValues,
  type FindingDetails,
  type FindingDraft,
  type Phase,
  type ReportFunction,
  type TextDetails,
} from './checks/check.ts'
export {
  type AbortSignalLike,
  type CollectorContext,
  defineFact,
  type FactDetails,
  type HttpClient,
  type HttpReply,
  type HttpRequest,
} from './checks/collector.ts'
export { type Config, type ConfigFile, defineConfig, type Replaceable } from './settings/config.ts'
export { derived, logWithId, type ReplicaOnNode, replicasIn } from './facts/derived.ts'
export type { EarlierSnapshot, RecordedHistory } from './facts/earlier-run-facts.ts'
export type { ErrorCode } from './error/catalogue.ts'
export { isOutOfReach, whyNotAsked } from './error/has-code.ts'
export type { ErrorRecord } from './model/error-record.ts'
export { isSilence } from './facts/silence.ts'
export { errorRecord, PreflightError } from './error/preflight-error.ts'
export {
  clusterSubject,
  type CollectedFact,
  type Fact,
  type FactDefinition,
  type FactValue,
  type SubjectKind,
  type UnavailableFact,
} from './facts/fact.ts'
export {
  type AddressContact,
  type AdvertisedContact,
  type CertificateValidity,
  facts,
  type LinearizableRead,
  type MetadataDigest,
  type StoredVersions,
} from './facts/facts.ts'
export { nodeSetting, type NodeSettingDetails } from './facts/node-setting.ts'
export { compareText } from './words/compare-text.ts'
export {
  type Cause,
  clusterTarget,
  type Evidence,
  type Finding,
  type Severity,
  type Target,
  type TargetKind,
} from './checks/finding.ts'
export { freshness, freshViews } from './cluster/fresh-views.ts'
export { leadersOf } from './cluster/leaders.ts'
export type { ClusterState, Lifecycle, NodeLifecycle, NodeState } from './model/state.ts'
export type { Message, MessageData, MessageValue } from './checks/message.ts'
export { externalMetadataStore, hasExternalMetadataStore } from './metadata/metadata-store.ts'
export { type NamedNode, nodeName, nodeNames } from './snapshot/node-names.ts'
export type { OptionDeclaration, Options, OptionSchema, OptionValues } from './checks/option.ts'
export { definePlugin, type Plugin, type PluginDetails } from './checks/plugin.ts'
export {
  canStoreLogs,
  majority,
  type NodesetView,
  type QuorumState,
  sealMajority,
  writeQuorum,
} from './cluster/quorum.ts'
export { type NodeEntry, nodeKey, type Snapshot, valueOf, valuesOf } from './snapshot/snapshot.ts'
export type { StandardSchema } from './checks/standard-schema.ts'
export { describeVersions, type VersionInUse, versionsInUse } from './versions/versions-in-use.ts'
export {
  type Answer,
  assuming,
  type BrokenConnection,
  brokenConnections,
  type ClusterParts,
  type Component,
  componentsOf,
  type Effect,
  type Failure,
  type Loss,
  type Readiness,
  type Subsystem,
  without,
  working,
  workWithout,
} from './what-if/index.ts'
export { agree, counted, list, type NameOf } from './words/words.ts'
export type { Outage } from './model/outage.ts'
