import type { SettingName } from '../model/index.ts'

/** What is known about one version of Restate. Each field is what has changed since the row before. */
export interface Release {
  readonly version: string
  /** Files of restatedev/restate, and what was seen on real servers. */
  readonly source: string
  /** Whether our tests run it. Advice names these versions. */
  readonly isTested?: true
  /** The oldest version that a node may run when the first one is upgraded. Default: any of the minor version before. */
  readonly reachedFrom?: string
  /** The service protocols with which new calls start. */
  readonly protocols?: { readonly oldest: number; readonly newest: number }
  /** Open calls with this service protocol or an older one fail for good, with RT0020. */
  readonly endsProtocol?: number
  readonly settings?: readonly SettingChange[]
  readonly migration?: Migration
  /** How to go back to the minor version before. */
  readonly wayBack?: WayBack
  /** Features of partitions or of the cluster. Once they are enabled, older versions cannot run them. */
  readonly features?: readonly string[]
  /** Settings that change what is stored, so that older versions cannot read it. */
  readonly oneWaySettings?: readonly SettingName[]
  /** What callers, scripts and dashboards may notice, in sentences. */
  readonly changes?: readonly string[]
  /** The calls whose journals earlier patch releases break, so that unchanged code fails with RT0016. */
  readonly fixesMismatchOf?: string
  /** Whether it has the fix for `Migration.crashesOnDelayedSends`. No release has it yet. */
  readonly fixesDelayedSends?: true
  readonly adds?: readonly Ability[]
}

/** A setting that a version ignores or reads differently. Values are written as the table `config` shows them. */
export type SettingChange = { readonly name: string } & (
  | {
      readonly kind: 'dropped'
      /** The value of a node that does not set it, if it has one. */
      readonly before?: string
      /** The setting that replaces it. */
      readonly instead?: string
    }
  /** `before` and `after` are the defaults. A `per-node` limit applied to each partition before. */
  | { readonly kind: 'new-default' | 'per-node'; readonly before: string; readonly after: string }
)

/** A conversion of all stored calls, during which a partition is unavailable. It starts when a node with the version first leads it. */
export interface Migration {
  /** The feature of partitions that have migrated. */
  readonly feature: string
  /** The feature of partitions that have only migrated their open calls. */
  readonly partialFeature?: string
  /** For one partition. `npm run bench -- migration` measures it. */
  readonly msPer100000Calls: number
  /** Above this number of calls in a partition, Restate recommends `shortcut`. */
  readonly manyCalls: number
  readonly shortcut: string
  /** A delayed send that arrives while a node takes over a partition can start twice. All replicas then crash, also after a restart. */
  readonly crashesOnDelayedSends?: true
  /** The setting with which earlier versions run it, and the first of these versions. */
  readonly optIn?: { readonly setting: SettingName; readonly since: string }
}

/** What a downgrade needs. */
export interface WayBack {
  /** The oldest version that can run the data. */
  readonly version: string
  /** Settings that the older nodes must enable. */
  readonly settings: readonly SettingName[]
  /** What to know before the upgrade, in sentences. */
  readonly warning: string
}

/** What restate-preflight relies on, and older versions lack. */
export type Ability =
  /** The CLI has profiles, does not combine them with variables, and reads no `.env` file. */
  | 'cli-profiles'
  /** `nodes_config` has features, and partitions report theirs. Older servers drop them. */
  | 'cluster-features'
  /** The errors of calls show that a deployment has refused the connection. */
  | 'connection-errors'
  /** A snapshot destination alone has a schedule, and an interval of zero turns it off. */
  | 'default-snapshots'
  /** A manifest may have `eagerStateKeysWhitelist`. */
  | 'eager-state-keys'
  /** A new deployment may remove a handler without `--breaking`. */
  | 'handler-removal'
  /** A registration may ask for ID tokens of Google. Older servers drop the field. */
  | 'id-tokens'
  /** Epoch metadata has a leadership policy, which `restatectl partitions leader` sets. Older servers drop it. */
  | 'leadership-policy'
  /** The table `loglet_workers`. */
  | 'loglet-table'
  /** The metrics show the memory pools. */
  | 'memory-pools'
  /** Epoch metadata has a placement policy, which `restatectl partitions placement` sets. Older servers drop it. */
  | 'placement-policy'
  /** `sys_journal` has the bytes of each entry. */
  | 'raw-journals'
  /** Each call has a queue, so `sys_vqueues` and `sys_vqueue_meta` find calls without a scan. */
  | 'queue-counters'
  /** Service protocol 7 is the default, so running calls report what they wait for. */
  | 'reported-waits'
  /** `restatectl` calls its group `partitions leadership`, and `storage compact` has options. */
  | 'restatectl-groups'
  /** The table `sys_scheduler`, and the column for what a call waits for. */
  | 'scheduler'
  /** Partitions can be in databases of their own (`worker.use-multi-db-layout`). */
  | 'separate-databases'
  /** The table `config`. */
  | 'settings-table'
  /** The age of snapshots is a metric of the node. */
  | 'snapshot-age'
  /** The patterns of a JSON schema must be regular expressions of ECMAScript. */
  | 'strict-patterns'
