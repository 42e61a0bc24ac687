import type { Severity } from '@restate-preflight/core'
import type { SettingName } from '@restate-preflight/core/model'

/** The severity if nodes have different values of a setting; null if they may. */
export const settingSeverities: { readonly [Name in SettingName]: Severity | null } = {
  // One node may have it: see provisioning/auto-provision-limited.
  'auto-provision': null,
  // It only decides how soon a node notices a change.
  'metadata-update-interval': null,
  // Nodes may have different amounts of memory.
  'process-total-memory-size': null,
  'rocksdb-total-memory-size': null,
  'worker.invoker.concurrent-invocations-limit': null,
  'worker.invoker.in-memory-queue-length-limit': null,
  // Nodes can serve different callers, and be in different networks.
  'ingress.request-size-limit': null,
  'worker.invoker.http-proxy': null,
  // They only concern the files and traces of the node.
  'base-dir': null,
  'tracing-filter': null,
  'tracing-json-path': null,
  'tracing-runtime-endpoint': null,
  'worker.invoker.tmp-dir': null,
  // Restate recommends enabling it on one node after the other.
  'experimental-enable-vqueue-obsolete-cleanup': null,
  // Only sets how often an idle sequencer contacts its log servers.
  'bifrost.replicated-loglet.sequencer-inactivity-timeout': null,
  // The shortest one counts where partition snapshots are copied between regions.
  'worker.trim-delay-interval': null,
  // Only used when a node is created.
  'worker.use-multi-db-layout': null,
  // They tune one node, and have no effect since 1.8.2.
  'bifrost.replicated-loglet.log-server-rpc-timeout': null,
  'log-server.always-commit-in-background': null,
  'log-server.incoming-network-queue-length': null,
  'worker.cleanup-max-in-flight-purges': null,
  // The values of the admin node that controls the cluster count.
  'admin.leader-handover-policy': 'low',
  'admin.reconfiguration-grace-period': 'low',
  // Only used when a cluster is provisioned.
  'bifrost.default-provider': 'low',
  'default-num-partitions': 'low',
  'default-replication': 'low',
  // All nodes read both encodings.
  'experimental-enable-schema-bilrost-encoding': 'low',
  // Only lists that have no address in common are reported.
  'metadata-client.addresses': 'low',
  // The nodes understand each other, but some give up on others sooner, or move data more slowly.
  'networking.connect-retry-policy.factor': 'low',
  'networking.connect-retry-policy.initial-interval': 'low',
  'networking.connect-retry-policy.interval': 'low',
  'networking.connect-retry-policy.max-attempts': 'low',
  'networking.connect-retry-policy.max-interval': 'low',
  'networking.connect-retry-policy.type': 'low',
  'networking.connect-timeout': 'low',
  'networking.data-stream-window-size': 'low',
  'networking.disable-compression': 'low',
  'networking.fabric-memory-limit': 'low',
  'networking.handshake-timeout': 'low',
  'networking.http2-adaptive-window': 'low',
  'networking.http2-keep-alive-interval': 'low',
  'networking.http2-keep-alive-timeout': 'low',
  'bifrost.record-size-limit': 'medium',
  'cluster-name': 'medium',
  'metadata-client.message-size-limit': 'medium',
  // The result of an invocation depends on the node that accepts it or leads its partition.
  'experimental-enable-indexes': 'medium',
  'experimental-enable-invoker-yield': 'medium',
  'experimental-enable-kafka-scope': 'medium',
  'experimental-enable-migrate-scoped-tables': 'medium',
  'experimental-enable-protocol-v7': 'medium',
  'experimental-enable-protocol-v8': 'medium',
  'experimental-enable-scoped-promise-table-migration': 'medium',
  'experimental-enable-scoped-state-table-migration': 'medium',
  'experimental-enable-scoped-virtual-objects': 'medium',
  'experimental-enable-unique-random-seeds': 'medium',
  'experimental-enable-vqueues-migration-skip-completed': 'medium',
  'gossip-failure-threshold': 'medium',
  'gossip-loneliness-threshold': 'medium',
  'gossip-suspect-interval': 'medium',
  'gossip-tick-interval': 'medium',
  'gossip-time-skew-threshold': 'medium',
  'metadata-server.raft-election-tick': 'medium',
  'metadata-server.raft-tick-interval': 'medium',
  'networking.message-size-limit': 'medium',
  'tls.mode': 'medium',
  'worker.durability-mode': 'medium',
  'worker.snapshots.num-retained': 'medium',
  'worker.snapshots.snapshot-interval': 'medium',
  'worker.snapshots.snapshot-interval-num-records': 'medium',
  // A leader with this setting migrates its partitions permanently. Nodes without it keep rejecting the features that need it.
  'experimental-enable-vqueues': 'high',
  // A node that uses a different place does not find what the others have written.
  'metadata-client.path': 'medium',
  'metadata-client.type': 'high',
  'worker.snapshots.destination': 'high',
}
