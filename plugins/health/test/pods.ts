import { type ErrorRecord, facts } from '@restate-preflight/core'
import type { PodView } from '@restate-preflight/core/model'
import type { ClusterBuilder } from '@restate-preflight/testkit'

/** The cluster with a pod for N1, N2 and so on. By default, each runs on its own Kubernetes node. */
export const withPods = (
  cluster: ClusterBuilder,
  pods: readonly Partial<PodView>[],
  error: ErrorRecord | null = null,
): ClusterBuilder =>
  cluster.set(facts.pods, {
    pods: pods.map((pod, index) => ({
      name: `restate-${index}`,
      node: `N${index + 1}`,
      status: 'Running',
      message: null,
      restarts: 0,
      lastExit: null,
      kubeNode: `worker-${index}`,
      zone: null,
      ...pod,
    })),
    error,
  })
