/**
 * What restate-operator 2.8.1 creates for a `RestateCluster` with the name `restate`, as far as the documentation depends on it. From
 * https://github.com/restatedev/restate-operator/tree/v2.8.1/src/controllers/restatecluster: `controller.rs`, and `compute.rs` and
 * `network_policies.rs` in `reconcilers`.
 */
export const operated = {
  /** The namespace has the name of the RestateCluster. */
  namespace: 'restate',
  statefulSet: 'restate',
  podLabels: { 'app.kubernetes.io/name': 'restate', 'app.kubernetes.io/instance': 'restate' },
  /** Without an IP address of its own: its name resolves to all pods, also to those that are not ready. */
  headlessService: 'restate-cluster',
  /** Closed by the policy `deny-all`, except for the pods of the cluster and `spec.security.networkPeers.node`. */
  nodePort: 5122,
  /** `RESTATE_ADVERTISED_ADDRESS`. The name of each node is the name of its pod. */
  advertisedAddresses: [0, 1, 2].map((pod) => `http://restate-${pod}.restate-cluster:5122`),
} as const
