import type {
  Action,
  ClusterState,
  ErrorRecord,
  Finding,
  NodeState,
  Severity,
  Target,
} from '@restate-preflight/core'
import type { Instant } from '@restate-preflight/core/model'
import type { ProvisionReview, Tolerance, WaivedBy } from '@restate-preflight/core/host'
import type { PartitionEvidence } from './evidence.ts'
import type { Grade } from './grade.ts'
import type { PluginReport } from './plugin-report.ts'
import type { Verdict } from './verdict.ts'
import type {
  LogsReport,
  MetadataServiceReport,
  MetadataStoreReport,
  NodeDetail,
  PartitionsReport,
  ServicesReport,
} from './overview/index.ts'
import type { HistoryComparison } from '../select/ban-history.ts'
import type { RuleRow } from '../select/rule-table.ts'
import type { OutageReport } from './outages/outage-report.ts'
import type { Scope } from './scope/examination.ts'
import type { WaiversReport } from './waivers-report.ts'
import type { KubernetesPlace } from '@restate-preflight/core/model'

/** The version of all reports. Its major version changes if a field is removed or changes its meaning. */
export const reportSchemaVersion = '2.0.0'

/**
 * The version of the format. Its major version changes if a field is removed or changes its meaning.
 * @pattern ^2\.
 */
export type ReportSchemaVersion = string

/** The result of a run. It has a published schema. Within a major version, fields are only added. */
export interface Report {
  readonly schemaVersion: ReportSchemaVersion
  readonly tool: {
    readonly name: string
    readonly version: string
    readonly plugins: readonly { readonly name: string; readonly version: string }[]
  }
  readonly run: {
    readonly id: string
    readonly profile: string
    /** Name of the cluster in the configuration; null if only addresses were given. */
    readonly cluster: string | null
    /** Set if `cluster` is, but the run has checked a saved snapshot that names its own cluster, which may be another. */
    readonly isFromFile?: true
    readonly startedAt: Instant
    readonly endedAt: Instant
    /** Whether the run was interrupted or timed out. The report is then incomplete. */
    readonly aborted: boolean
    readonly rpcs: number
    readonly bytesReceived: number
    readonly durationMs: number
    readonly effects: readonly string[]
    /** The fabric addresses that were given, or else the URL of the Admin API. */
    readonly addresses: readonly string[]
    /** The URL of the Admin API that was read. Missing if none was. */
    readonly adminUrl?: string | undefined
    /** Set if the nodes were found through Kubernetes. */
    readonly kubernetes?: KubernetesPlace | undefined
  }
  /** What was examined. Missing in reports of earlier versions. */
  readonly scope?: Scope | undefined
  /** What a pass rests on. Missing in reports of earlier versions. */
  readonly evidence?: PartitionEvidence | undefined
  /** Missing without custom plugins. */
  readonly customChecks?: CustomChecksReport
  /** IDs of the checks that the configuration requires, and that could not read all that they need. Missing if there are none. */
  readonly requiredWithoutResult?: readonly string[]
  /** Whether anything forbids restarts. Missing in reports of earlier versions. */
  readonly restarts?: RestartsReport
  /** Missing unless the run should have used the history, and could not. */
  readonly history?: HistoryFailure
  /** The history in which `maintenance` has looked for a reason against restarts. Missing without a history, and in recorded runs. */
  readonly comparedWith?: HistoryComparison
  /** Set if checks that compare runs were selected, but the history has no earlier run of the cluster. */
  readonly firstRecordedRun?: true
  /** What has changed since the last audit. Missing unless both audits were recorded. */
  readonly changes?: {
    /** The end of the last audit. */
    readonly since: Instant
    readonly listed: readonly AuditChange[]
  }
  readonly cluster: ClusterReport
  readonly verdict: Verdict
  readonly grade: Grade
  /** The grade and the counts of each plugin. Missing in reports of earlier versions. */
  readonly plugins?: readonly PluginReport[] | undefined
  /** Weighted share of the applicable checks that could run, from 0 to 1. */
  readonly coverage: number
  readonly gate: GateReport
  /** The waivers and their state; null if there is no waiver file. */
  readonly waivers: WaiversReport | null
  readonly checks: readonly CheckReport[]
  readonly findings: readonly Finding[]
  readonly errors: readonly ErrorRecord[]
}

/** Whether anything forbids restarts. Only `can-i` also shows whether the cluster can spare a node. */
export interface RestartsReport {
  /** `unknown` if the run may have missed a ban. A waiver or `--skip` does not change it. */
  readonly answer: 'ban' | 'unknown' | 'none'
  /** IDs of the checks whose ban is not waived. */
  readonly forbiddenBy: readonly string[]
  /** IDs of the checks that could forbid restarts, but have no result. */
  readonly withoutResult: readonly string[]
  /** IDs of all checks that have looked for a ban. */
  readonly searched: readonly string[]
}

/** How many custom checks ran. */
export interface CustomChecksReport {
  /** The number of custom checks that have a result. */
  readonly ran: number
  /** The same in a sentence. */
  readonly notes: readonly string[]
  /** A sentence about the names of `--service` that are not registered. Missing if there are none. */
  readonly firstRelease?: string
  /** Why each custom check blocks or not. Missing in reports of earlier versions. */
  readonly rows?: readonly {
    readonly check: string
    /** The row of the table in the manual. */
    readonly row: RuleRow
    /** IDs of the findings that the row applies to. */
    readonly findings: readonly string[]
  }[]
  /** The ways past the custom checks that stop the gate, the narrowest first. Missing if there are none. */
  readonly actions?: readonly Action[]
  /** Missing unless custom checks about services stop `pre-deploy`, and with it the release that would fix their findings. */
  readonly blockedFix?: {
    /** Their IDs. */
    readonly checks: readonly string[]
    /** How to let that release through, in a sentence. */
    readonly advice: string
  }
}

/** Why a run could not use the history. */
export interface HistoryFailure {
  /** `read`: earlier runs could not be read. `record`: they were read, but this run could not be added. */
  readonly failed: 'read' | 'record'
  readonly error: ErrorRecord
  /** IDs of the checks that were skipped because of it. */
  readonly notChecked: readonly string[]
}

/** A finding that has come or gone between two audits, or a change of the cluster. */
export interface AuditChange {
  readonly kind: 'new' | 'resolved' | 'waived' | 'not checked' | 'changed'
  readonly text: string
}

/** The result for pipelines. */
export interface GateReport {
  readonly passed: boolean
  readonly exitCode: number
  /** Why the gate did not pass, and what it ignores because of waivers. Empty if it passed without remarks. */
  readonly reasons: readonly GateReason[]
  /** All rules that were applied. */
  readonly rules: readonly GateRule[]
}

/** A reason for the result of the gate. */
export interface GateReason {
  /** The rule that it belongs to: see `rules`. `waivers` for findings that are ignored because of a waiver. */
  readonly rule: string
  /** The affected checks, at most 100. Empty if the rule is not about single checks. */
  readonly checks: readonly string[]
  readonly text: string
}

/** A rule of the gate, with its limit and the actual value. */
export interface GateRule {
  readonly name: string
  /** The limit that the rule sets. */
  readonly limit: string | number
  /** The actual value. */
  readonly actual: string | number
  readonly held: boolean
}

/** The state of a cluster, without the results of single checks. */
export interface StatusReport extends Pick<
  Report,
  'schemaVersion' | 'tool' | 'run' | 'scope' | 'cluster' | 'errors'
> {
  /** The findings on which a check of the same reads would fail. They have not been re-checked. */
  readonly failures?: readonly Pick<Finding, 'check' | 'severity' | 'summary' | 'targets'>[]
  /** The IDs of the checks that the gate needs, but that could not run. Missing if there are none. */
  readonly unknownChecks?: readonly string[]
}

/** What the state of a cluster means for its callers: what every format shows first. */
export interface Impact {
  /**
   * What does not work, as a clause: `5 of 8 partitions are stalled because n1 (N2) hangs`. Null if no impact on callers is
   * known.
   */
  readonly problem: string | null
  /** The impact on callers, in sentences. */
  readonly effect: string
  /** Set while a finding forbids restarts. `effect` starts with this sentence. */
  readonly warning?: string
  /**
   * Number of partitions that do not execute calls because they have no leader that makes progress, their log cannot be written to, or
   * they answer through no ingress.
   */
  readonly stoppedPartitions: number
  /** IDs of the nodes that cause it. */
  readonly nodes: readonly string[]
}

/** The cluster in a report: its lifecycle, its nodes, and the services that they form. */
export interface ClusterReport {
  readonly name: string | null
  /** Decimal string; null if the cluster is not provisioned or not reachable. */
  readonly fingerprint: string | null
  readonly versions: readonly string[]
  /** Missing unless services and their invocations were read. */
  readonly services?: ServicesReport | undefined
  readonly lifecycle: {
    readonly state: ClusterState
    readonly because: string
    readonly since: Instant | null
    readonly waitsFor: readonly string[]
    readonly nextSteps: readonly Action[]
    readonly settling: boolean
    /** Changes in progress that usually end within seconds. */
    readonly transitions: readonly string[]
  }
  readonly impact: Impact
  /** What does not work for callers. `impact` shows the first one. Missing in reports of earlier versions. */
  readonly outages?: readonly OutageReport[] | undefined
  readonly nodes: readonly NodeReport[]
  /** The Raft group of the metadata store; null if unknown, or if the metadata is stored elsewhere. */
  readonly metadata: MetadataServiceReport | null
  /** The metadata store as seen by each node, and its storage; null unless requested with `status --metadata`. */
  readonly store: MetadataStoreReport | null
  readonly partitions: PartitionsReport | null
  readonly logs: LogsReport | null
  /** What the next failures would stop; null if the metadata or the state of a node could not be read. */
  readonly tolerance: Tolerance | null
  /** Review before provisioning; null unless the cluster is unprovisioned. */
  readonly provisioning: ProvisionReview | null
}

/** What the impact and the outages are put into words with. */
export type ClusterOverview = Omit<ClusterReport, 'impact' | 'outages'>

/** A node in a report. */
export interface NodeReport extends NodeDetail {
  /** `N1`, or the address if the node has no ID. */
  readonly id: string
  readonly generation: number | null
  readonly name: string | null
  readonly address: string
  readonly state: NodeState
  readonly because: string
  readonly version: string | null
  readonly roles: readonly string[]
  readonly ageSeconds: number | null
  readonly error: ErrorRecord | null
}

/** The worst outcome of all targets; `skipped` only if all targets were skipped. */
export type CheckOutcome = 'pass' | 'finding' | 'unknown' | 'error' | 'skipped'

/** A check in a report. */
export interface CheckReport {
  readonly id: string
  readonly plugin: string
  readonly summary: string
  /** Missing in reports of earlier versions. */
  readonly tags?: readonly string[]
  readonly outcome: CheckOutcome
  /** The highest severity of its findings; null if there are none. */
  readonly severity: Severity | null
  readonly required: boolean
  /** Set if the check is not part of the profile, and only ran to explain an outage. */
  readonly onlyInOutage?: true
  /** Set if the profile shows its findings without counting them. */
  readonly advisory?: true
  /** The waiver that accepts that it has no result. Missing if there is none, or if it has a result. */
  readonly waiver?: WaivedBy
  readonly durationMs: number
  /** IDs of its findings. */
  readonly findings: readonly string[]
  /** Why the check was skipped, is unknown or failed; null otherwise. */
  readonly reason: string | null
  readonly targets: {
    readonly applicable: number
    readonly judged: number
    readonly affected: number
  }
  /** Targets that could not be checked, at most 100. */
  readonly unknown: readonly {
    readonly target: Target
    readonly error: ErrorRecord
    /** ID of the finding that prevents the check; null if there is none. */
    readonly causedBy: string | null
  }[]
  /** Targets that were skipped because this machine cannot reach nodes that are alive. Missing if there are none. */
  readonly outOfReach?: readonly Target[]
}
