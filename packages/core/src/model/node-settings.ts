/**
 * The settings that are read from each node, by their names in Restate's table `config`, and how they are stored. None of them should
 * contain a secret. A `place` is a URL or a path, which can still contain one, so only its scheme and a digest are kept. Other settings are not
 * read.
 */
export const settingKinds = {
  'admin.leader-handover-policy': 'plain',
  'admin.reconfiguration-grace-period': 'plain',
  'auto-provision': 'plain',
  'base-dir': 'place',
  'bifrost.default-provider': 'plain',
  'bifrost.record-size-limit': 'plain',
  'bifrost.replicated-loglet.log-server-rpc-timeout': 'plain',
  'bifrost.replicated-loglet.sequencer-inactivity-timeout': 'plain',
  'cluster-name': 'plain',
  'default-num-partitions': 'plain',
  'default-replication': 'plain',
  'experimental-enable-indexes': 'plain',
  'experimental-enable-invoker-yield': 'plain',
  'experimental-enable-kafka-scope': 'plain',
  // Exists in 1.7.6. In 1.7.12, there is a separate flag for each of the two kinds of tables.
  'experimental-enable-migrate-scoped-tables': 'plain',
  'experimental-enable-protocol-v7': 'plain',
  'experimental-enable-protocol-v8': 'plain',
  'experimental-enable-schema-bilrost-encoding': 'plain',
  'experimental-enable-scoped-promise-table-migration': 'plain',
  'experimental-enable-scoped-state-table-migration': 'plain',
  'experimental-enable-scoped-virtual-objects': 'plain',
  'experimental-enable-unique-random-seeds': 'plain',
  'experimental-enable-vqueue-obsolete-cleanup': 'plain',
  'experimental-enable-vqueues': 'plain',
  'experimental-enable-vqueues-migration-skip-completed': 'plain',
  'gossip-failure-threshold': 'plain',
  'gossip-loneliness-threshold': 'plain',
  'gossip-suspect-interval': 'plain',
  'gossip-tick-interval': 'plain',
  'gossip-time-skew-threshold': 'plain',
  'ingress.request-size-limit': 'plain',
  'log-server.always-commit-in-background': 'plain',
  'log-server.incoming-network-queue-length': 'plain',
  'metadata-client.addresses': 'place',
  'metadata-client.message-size-limit': 'plain',
  'metadata-client.path': 'place',
  'metadata-client.type': 'plain',
  'metadata-server.raft-election-tick': 'plain',
  'metadata-server.raft-tick-interval': 'plain',
  'metadata-update-interval': 'plain',
  'networking.connect-retry-policy.factor': 'plain',
  'networking.connect-retry-policy.initial-interval': 'plain',
  'networking.connect-retry-policy.interval': 'plain',
  'networking.connect-retry-policy.max-attempts': 'plain',
  'networking.connect-retry-policy.max-interval': 'plain',
  'networking.connect-retry-policy.type': 'plain',
  'networking.connect-timeout': 'plain',
  'networking.data-stream-window-size': 'plain',
  'networking.disable-compression': 'plain',
  'networking.fabric-memory-limit': 'plain',
  'networking.handshake-timeout': 'plain',
  'networking.http2-adaptive-window': 'plain',
  'networking.http2-keep-alive-interval': 'plain',
  'networking.http2-keep-alive-timeout': 'plain',
  'networking.message-size-limit': 'plain',
  'process-total-memory-size': 'plain',
  'rocksdb-total-memory-size': 'plain',
  'tls.mode': 'plain',
  'tracing-filter': 'plain',
  'tracing-json-path': 'place',
  'tracing-runtime-endpoint': 'place',
  'worker.cleanup-max-in-flight-purges': 'plain',
  'worker.durability-mode': 'plain',
  'worker.invoker.concurrent-invocations-limit': 'plain',
  'worker.invoker.http-proxy': 'place',
  'worker.invoker.in-memory-queue-length-limit': 'plain',
  'worker.invoker.tmp-dir': 'place',
  'worker.snapshots.destination': 'place',
  'worker.snapshots.num-retained': 'plain',
  'worker.snapshots.snapshot-interval': 'plain',
  'worker.snapshots.snapshot-interval-num-records': 'plain',
  'worker.trim-delay-interval': 'plain',
  'worker.use-multi-db-layout': 'plain',
} as const satisfies { readonly [key: string]: 'plain' | 'place' }

/** The name of a setting that is read. */
export type SettingName = keyof typeof settingKinds

/** The names of all settings that are read, in the order of the output. */
export const settingNames = Object.keys(settingKinds) as readonly SettingName[]

/**
 * The settings of a node, sorted by name. Null: not set. Missing: the version of the node does not report the setting, or not if it
 * has its default, for example a disabled flag. Several places are sorted and separated by spaces.
 */
export type NodeSettings = { readonly [Name in SettingName]?: string | null }
