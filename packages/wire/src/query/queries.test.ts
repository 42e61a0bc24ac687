import { describe, expect, it } from 'vitest'
import { rpcs } from '../rpc.ts'
import { queries, type QueryName } from './queries.ts'

describe('queries', () => {
  it('are exactly these texts', () => {
    expect(queries).toEqual({
      nodes: 'select plain_node_id, state from nodes',
      loglets:
        "select loglet_id, arrow_cast(max(trim_point), 'Utf8') as trim_point from loglet_workers group by loglet_id",
      tails:
        "select loglet_id, plain_node_id, arrow_cast(staging_local_tail, 'Utf8') as tail, arrow_cast(known_global_tail, 'Utf8') as global_tail, arrow_cast(is_sealed, 'Utf8') as sealed, arrow_cast(to_unixtime(now()) - to_unixtime(last_request_at), 'Utf8') as silent_seconds from loglet_workers where is_active",
      config:
        "select plain_node_id, key, value from config where key in ('admin.leader-handover-policy', 'admin.reconfiguration-grace-period', 'auto-provision', 'base-dir', 'bifrost.default-provider', " +
        "'bifrost.record-size-limit', 'bifrost.replicated-loglet.log-server-rpc-timeout', 'bifrost.replicated-loglet.sequencer-inactivity-timeout', " +
        "'cluster-name', 'default-num-partitions', 'default-replication', " +
        "'experimental-enable-indexes', 'experimental-enable-invoker-yield', 'experimental-enable-kafka-scope', " +
        "'experimental-enable-migrate-scoped-tables', 'experimental-enable-protocol-v7', " +
        "'experimental-enable-protocol-v8', 'experimental-enable-schema-bilrost-encoding', 'experimental-enable-scoped-promise-table-migration', " +
        "'experimental-enable-scoped-state-table-migration', 'experimental-enable-scoped-virtual-objects', " +
        "'experimental-enable-unique-random-seeds', 'experimental-enable-vqueue-obsolete-cleanup', 'experimental-enable-vqueues', " +
        "'experimental-enable-vqueues-migration-skip-completed', 'gossip-failure-threshold', " +
        "'gossip-loneliness-threshold', 'gossip-suspect-interval', 'gossip-tick-interval', " +
        "'gossip-time-skew-threshold', 'ingress.request-size-limit', 'log-server.always-commit-in-background', 'log-server.incoming-network-queue-length', 'metadata-client.addresses', 'metadata-client.message-size-limit', 'metadata-client.path', 'metadata-client.type', " +
        "'metadata-server.raft-election-tick', 'metadata-server.raft-tick-interval', 'metadata-update-interval', " +
        "'networking.connect-retry-policy.factor', 'networking.connect-retry-policy.initial-interval', " +
        "'networking.connect-retry-policy.interval', 'networking.connect-retry-policy.max-attempts', " +
        "'networking.connect-retry-policy.max-interval', 'networking.connect-retry-policy.type', " +
        "'networking.connect-timeout', 'networking.data-stream-window-size', 'networking.disable-compression', " +
        "'networking.fabric-memory-limit', 'networking.handshake-timeout', 'networking.http2-adaptive-window', " +
        "'networking.http2-keep-alive-interval', 'networking.http2-keep-alive-timeout', " +
        "'networking.message-size-limit', 'process-total-memory-size', 'rocksdb-total-memory-size', 'tls.mode', 'tracing-filter', 'tracing-json-path', 'tracing-runtime-endpoint', 'worker.cleanup-max-in-flight-purges', 'worker.durability-mode', 'worker.invoker.concurrent-invocations-limit', 'worker.invoker.http-proxy', 'worker.invoker.in-memory-queue-length-limit', 'worker.invoker.tmp-dir', 'worker.snapshots.destination', " +
        "'worker.snapshots.num-retained', 'worker.snapshots.snapshot-interval', " +
        "'worker.snapshots.snapshot-interval-num-records', 'worker.trim-delay-interval', 'worker.use-multi-db-layout')",
      allConfig: 'select plain_node_id, key, value from config',
    })
  })

  it('only read: each selects columns by name from one table', () => {
    const value = String.raw`(?:[a-z_]+|max\([a-z_]+\)|to_unixtime\(now\(\)\) - to_unixtime\([a-z_]+\))`
    const column = String.raw`(?:[a-z_]+|arrow_cast\(${value}, 'Utf8'\) as [a-z_]+)`
    const rest = String.raw`(?: where key in \([a-z0-9.,' -]+\)| where is_active| group by [a-z_]+)?`
    const read = new RegExp(`^select ${column}(?:, ${column})* from [a-z_]+${rest}$`)
    for (const text of Object.values(queries)) expect(text).toMatch(read)
  })

  it('do not ask for settings that contain secrets', () => {
    const secretive =
      /secret|password|token|access-key|authorization|api-key|cookie|private-key|pem|jaas|header|credential/
    expect(Object.values(queries).filter((text) => secretive.test(text))).toEqual([])
  })

  it('are sent by name, as their text', () => {
    for (const name of Object.keys(queries) as QueryName[]) {
      expect(Buffer.from(rpcs.query.serialize(name)).includes(queries[name])).toBe(true)
      expect(rpcs.query.deserializeRequest(rpcs.query.serialize(name))).toBe(name)
    }
  })

  it('are the only ones that a simulated node accepts', () => {
    const other = Buffer.from('drop table nodes')
    expect(() => rpcs.query.deserializeRequest(Uint8Array.of(0x0a, other.length, ...other))).toThrow(
      'not one of the fixed queries',
    )
  })
})
