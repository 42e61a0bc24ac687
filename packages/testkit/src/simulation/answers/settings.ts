import type { SettingName } from '@restate-preflight/core/model'
import { metadataServersKnownTo } from '../model/questions.ts'
import type { ClusterModel, NodeModel } from '../model/state.ts'

type Setting = readonly [name: SettingName, value: string]

/**
 * The settings of a node, sorted by name, as reported since 1.7. The node is configured only with a name, a cluster and its metadata
 * servers. Disabled flags are not reported, nor are some settings with their default, or settings of another kind of retry policy.
 */
export const settingsOf = (model: ClusterModel, node: NodeModel): readonly Setting[] => [
  ...(node.version === '1.8.2' ? since182 : []),
  ['bifrost.default-provider', 'replicated'],
  ['bifrost.record-size-limit', '32.0 MiB'],
  ['bifrost.replicated-loglet.sequencer-inactivity-timeout', '15s'],
  ['cluster-name', node.clusterName],
  ['default-num-partitions', '24'],
  ['default-replication', '1'],
  ['gossip-failure-threshold', '10'],
  ['gossip-loneliness-threshold', '30'],
  ['gossip-suspect-interval', '5s'],
  ['gossip-tick-interval', '100ms'],
  ['gossip-time-skew-threshold', '1s'],
  ['ingress.request-size-limit', '32.0 MiB'],
  [
    'metadata-client.addresses',
    JSON.stringify(metadataServersKnownTo(model, node).map(({ address }) => address)),
  ],
  ['metadata-client.message-size-limit', '32.0 MiB'],
  ['metadata-client.type', 'replicated'],
  ['metadata-server.raft-election-tick', '10'],
  ['metadata-server.raft-tick-interval', '100ms'],
  ['metadata-update-interval', '10s'],
  ['networking.connect-retry-policy.factor', '2.0'],
  ['networking.connect-retry-policy.initial-interval', '250ms'],
  ['networking.connect-retry-policy.max-attempts', '10'],
  ['networking.connect-retry-policy.max-interval', '3s'],
  ['networking.connect-retry-policy.type', 'exponential'],
  ['networking.connect-timeout', '3s'],
  ['networking.data-stream-window-size', node.version === '1.7.12' ? '2.0 MiB' : '4.0 MiB'],
  // Source: `crates/types/src/config/networking.rs` of v1.8.2.
  ['networking.disable-compression', String(node.version === '1.8.2')],
  ['networking.handshake-timeout', '3s'],
  // Disabled by default in 1.8.
  ...(node.version === '1.7.12' ? ([['networking.http2-adaptive-window', 'true']] as const) : []),
  ['networking.http2-keep-alive-interval', '1s'],
  ['networking.http2-keep-alive-timeout', '3s'],
  ...(node.version === '1.7.12' ? before18 : since18),
  ['worker.snapshots.destination', 'null'],
  ['worker.snapshots.num-retained', '1'],
  ['worker.snapshots.snapshot-interval-num-records', 'null'],
  ['worker.trim-delay-interval', '10m'],
]

/** Some defaults that `facts.settings` does not list. */
export const furtherSettings: readonly (readonly [name: string, value: string])[] = [
  ['bifrost.local.rocksdb-disable-wal-fsync', 'false'],
  ['default-journal-retention', '1d'],
  ['default-retry-policy.max-attempts', '70'],
  ['default-retry-policy.on-max-attempts', 'pause'],
  ['log-server.rocksdb-disable-wal-fsync', 'false'],
  ['tracing-endpoint', 'null'],
  ['worker.invoker.request-identity-private-key-pem-file', '<REDACTED>'],
]

/** Source: `crates/types/src/config/admin.rs` of v1.8.2. */
const since182: readonly Setting[] = [
  ['admin.leader-handover-policy', 'catch-up-time'],
  ['admin.reconfiguration-grace-period', '5m'],
]

const since18: readonly Setting[] = [
  ['worker.invoker.concurrent-invocations-limit', '24000'],
  ['worker.invoker.http-proxy', 'null'],
]

const before18: readonly Setting[] = [
  ['tracing-filter', 'info'],
  ['tracing-json-path', 'null'],
  ['tracing-runtime-endpoint', 'null'],
  ['worker.invoker.concurrent-invocations-limit', '1000'],
  ['worker.invoker.http-proxy', 'null'],
  ['worker.invoker.in-memory-queue-length-limit', '66049'],
  ['worker.invoker.tmp-dir', 'null'],
]
