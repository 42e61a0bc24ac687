import type { ErrorRecord } from './error-record.ts'
import type { Instant } from './scalar.ts'

/** Where a cluster runs in Kubernetes. */
export interface KubernetesPlace {
  /** The context of the kubeconfig; null if the service account of a pod was used. */
  readonly context: string | null
  readonly namespace: string
  /** The StatefulSet of the first pod; null if no pod was found. */
  readonly statefulSet: string | null
}

/** What Kubernetes shows about the pods of a cluster. */
export interface Pods {
  readonly pods: readonly PodView[]
  /** Why zones are missing; null if they could be read. */
  readonly error: ErrorRecord | null
  /** Missing in snapshots of earlier releases. */
  readonly operator?: OperatorView
}

/** What restate-operator reports about a cluster and its services. Both lists are empty if it manages neither. */
export interface OperatorView {
  readonly resources: readonly OperatorResource[]
  /** The kinds that could not be read. */
  readonly unread: readonly { readonly kind: OperatorResource['kind']; readonly error: ErrorRecord }[]
}

/** A resource of restate-operator, with its condition `Ready`. */
export interface OperatorResource {
  readonly kind: 'RestateCluster' | 'RestateDeployment'
  readonly name: string
  /** Null for a RestateCluster, which belongs to no namespace. */
  readonly namespace: string | null
  /** `waiting` for `Ready=False` or no condition. `failed` after an error: `Ready=Unknown`, or a registration that Restate has refused. */
  readonly state: 'ready' | 'waiting' | 'failed'
  readonly reason: string | null
  /** The message of the condition. */
  readonly explanation: string | null
  /** The labels of the pods of a RestateDeployment, as for `kubectl -l`. */
  readonly podSelector?: string
  /** When it got this state. */
  readonly since: Instant
}

/** The pod of a node. */
export interface PodView {
  readonly name: string
  /** The key of its node; null if the snapshot has none for it. */
  readonly node: string | null
  /**
   * Mostly as in `kubectl get pods`: `Running`, `Pending`, `CrashLoopBackOff`, `OOMKilled`, `Terminating` and others. `Missing` if the pod
   * does not exist, and `NodeLost` if its Kubernetes node does not respond.
   */
  readonly status: string
  /** Why it has this status, in the words of Kubernetes; null if it gives no reason. */
  readonly message: string | null
  readonly restarts: number
  /** How its container ended the last time; null if it never did. */
  readonly lastExit: {
    readonly reason: string
    readonly exitCode: number
    readonly at: Instant | null
  } | null
  /** The memory limit of the container of Restate; missing if it has none. */
  readonly memoryLimitBytes?: number
  /** The Kubernetes node; null until the pod is scheduled. */
  readonly kubeNode: string | null
  /** The label `topology.kubernetes.io/zone` of the pod or of its Kubernetes node; null if there is none. */
  readonly zone: string | null
}
