import type { ErrorRecord } from '@restate-preflight/core'
import type { BanHistorySource, Clock, PlannedCheck, SnapshotSource } from '@restate-preflight/engine'
import type { CanIReport } from '@restate-preflight/maintenance'
import type { KubernetesApi } from '../api.ts'

/** What is guarded, and how strictly. */
export interface GuardSettings {
  readonly namespace: string
  readonly statefulSet: string
  /** The name of the ConfigMap with the approvals. */
  readonly state: string
  /** With `warn`, everything is allowed. */
  readonly mode: 'enforce' | 'warn'
  /** Whether the only node of a cluster may restart. */
  readonly singleNode: 'deny' | 'allow'
  /** How long an approved pod counts as down at most, in milliseconds. */
  readonly approvalTimeoutMs: number
  /** How long the node of an approved pod must serve again before it counts, in milliseconds. */
  readonly minServingMs: number
  /** The name of the ValidatingWebhookConfiguration. Without it, every caller counts as the API server. */
  readonly webhook?: string | undefined
  /** Whether the Helm chart runs the guard, so that its users set values instead of flags. */
  readonly usesChart: boolean
}

/** What a node replies when it is asked for its identity. */
export type NodeReply = { readonly hasJoined: boolean } | { readonly error: ErrorRecord }

/** Everything that a decision needs. */
export interface Guard {
  readonly settings: GuardSettings
  readonly api: KubernetesApi
  /** Connects to the Restate cluster that has nodes at these fabric addresses. */
  readonly openCluster: (addresses: readonly string[]) => Promise<SnapshotSource & AsyncDisposable>
  /** The history to compare with in one decision; undefined if there is none. */
  readonly openHistory?: () => BanHistorySource | undefined
  /** Asks only the node at this fabric address, so that no other node can delay the reply. */
  readonly askNode: (address: string, signal: AbortSignal) => Promise<NodeReply>
  /** The checks that can forbid stopping any node. */
  readonly checks: readonly PlannedCheck[]
  readonly tool: CanIReport['tool']
  readonly clock: Clock
}

/** The annotations that the guard reads and writes. */
export const annotations = {
  /** `true` on a pod lets it stop whatever the answer is. */
  allowStop: 'restate-preflight/allow-stop',
  /** A number on the StatefulSet allows lowering `replicas` to it. Unlike `true`, it does not cover the next scale-down too. */
  allowReplicas: 'restate-preflight/allow-replicas',
  /** Names as in `--accept`, on a pod or on the StatefulSet. All other rules still apply. */
  accept: 'restate-preflight/accept',
  /** Any change of a pod makes the StatefulSet controller try again. */
  retryAt: 'restate-preflight/retry-at',
} as const
