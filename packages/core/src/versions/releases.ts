import type { Release, SettingChange } from './release.ts'

const notes = (version: string): string => `release-notes/v${version}.md`

const dropped = (...names: readonly string[]): readonly SettingChange[] =>
  names.map((name) => ({ kind: 'dropped', name }))

const replaced = (names: Readonly<Record<string, string>>): readonly SettingChange[] =>
  Object.entries(names).map(([name, instead]) => ({ kind: 'dropped', name, instead }))

/** All that restate-preflight knows about the versions of Restate, oldest first. MAINTAINING.md explains how to add one. */
export const releases: readonly Release[] = [
  {
    version: '1.6.0',
    source: `${notes('1.6.0')}, crates/types/src/partitions/features.rs`,
    protocols: { oldest: 5, newest: 6 },
    features: ['journal_v2'],
  },
  {
    version: '1.6.2',
    source: notes('1.6.2'),
    isTested: true,
    fixesMismatchOf: 'calls that list the keys of lazy state',
  },
  {
    version: '1.7.0',
    source: `${notes('1.7.0')}, crates/types/src/config/common.rs, downgrades of real servers`,
    // Nodes report their version since 1.6, and do not start on data that is two minor versions older (`cluster_marker.rs`).
    reachedFrom: '1.6.0',
    protocols: { oldest: 5, newest: 7 },
    settings: [
      ...replaced({
        'rocksdb-max-background-jobs': 'rocksdb-max-background-compactions',
        'rocksdb-bg-threads': 'rocksdb-low-priority-threads',
        'rocksdb-high-priority-bg-threads': 'rocksdb-high-priority-threads',
        'worker.snapshots.experimental-num-retained': 'worker.snapshots.num-retained',
        'bifrost.replicated-loglet.sequencer-retry-policy': 'bifrost.replicated-loglet.store-timeout',
        'bifrost.replicated-loglet.log-server-retry-policy': 'bifrost.replicated-loglet.rpc-timeout',
      }),
      ...dropped(
        'log-server.rocksdb-max-wal-size',
        'experimental-kafka-batch-ingestion',
        'experimental-shuffler-batch-ingestion',
      ),
    ],
    wayBack: {
      version: '1.6.0',
      settings: [],
      warning:
        'After the upgrade, do not go back to 1.6: nodes with 1.6 delete the features of the cluster, and the policies for leaders and placement.',
    },
    features: ['controlled-idempotent-sharding', 'unique_random_seeds', 'vqueues'],
    oneWaySettings: [
      'experimental-enable-invoker-yield',
      'experimental-enable-migrate-scoped-tables',
      'experimental-enable-protocol-v7',
      'experimental-enable-scoped-promise-table-migration',
      'experimental-enable-scoped-state-table-migration',
    ],
    changes: [
      'The ingress rejects requests above networking.message-size-limit (32 MiB by default) with status 413.',
      'Restate keeps one snapshot of each partition and deletes the others, unless worker.snapshots.num-retained is higher.',
      'The default of bind-ip is :: instead of 0.0.0.0.',
      'The SQL table sys_idempotency is removed, and traces of calls have other spans.',
    ],
    adds: [
      'cluster-features',
      'connection-errors',
      'handler-removal',
      'id-tokens',
      'leadership-policy',
      'loglet-table',
      'memory-pools',
      'raw-journals',
      'scheduler',
      'separate-databases',
    ],
  },
  {
    version: '1.7.1',
    source: `${notes('1.7.1')}, crates/storage-query-datafusion`,
    adds: ['settings-table'],
  },
  { version: '1.7.2', source: notes('1.7.2') },
  {
    version: '1.7.3',
    source: `${notes('1.7.3')}, tools/restatectl/src/commands`,
    changes: ['Metrics of lag, leaders and the age of snapshots are per node, and have no label partition.'],
    adds: ['placement-policy', 'restatectl-groups', 'snapshot-age'],
  },
  {
    version: '1.7.4',
    source: notes('1.7.4'),
    changes: ['The ingress reports its internal failures with status 503 instead of 500.'],
  },
  { version: '1.7.5', source: notes('1.7.5'), features: ['vqueues_skip_completed'] },
  { version: '1.7.6', source: notes('1.7.6') },
  { version: '1.7.7', source: notes('1.7.7') },
  { version: '1.7.8', source: notes('1.7.8'), features: ['preflight_invocation_termination_retention'] },
  { version: '1.7.9', source: notes('1.7.9') },
  {
    version: '1.7.10',
    source: notes('1.7.10'),
    oneWaySettings: ['experimental-enable-vqueue-obsolete-cleanup'],
  },
  { version: '1.7.12', source: notes('1.7.12'), isTested: true },
  { version: '1.7.13', source: notes('1.7.13') },
  {
    version: '1.7.14',
    source: notes('1.7.14'),
    changes: [
      'Restate rejects certificates that were issued through the compromised intermediates of emSign.',
    ],
  },
  {
    version: '1.8.0',
    source: `${notes('1.8.0')}, the table config of 1.7.12 and 1.8.1, commit 4db7345de`,
    reachedFrom: '1.7.3',
    endsProtocol: 3,
    settings: [
      {
        kind: 'per-node',
        name: 'worker.invoker.concurrent-invocations-limit',
        before: '1000',
        after: '24000',
      },
      {
        kind: 'new-default',
        name: 'networking.data-stream-window-size',
        before: '2.0 MiB',
        after: '4.0 MiB',
      },
      { kind: 'dropped', name: 'networking.http2-adaptive-window', before: 'true' },
      { kind: 'dropped', name: 'tracing-filter', before: 'info' },
      { kind: 'dropped', name: 'worker.invoker.in-memory-queue-length-limit', before: '66049' },
      ...dropped(
        'experimental-enable-invoker-yield',
        'experimental-enable-protocol-v7',
        'experimental-enable-scoped-virtual-objects',
        'experimental-enable-unique-random-seeds',
        'experimental-enable-vqueues',
        'experimental-enable-vqueues-migration-skip-completed',
        'tracing-json-path',
        'tracing-runtime-endpoint',
        'worker.invoker.tmp-dir',
      ),
    ],
    migration: {
      feature: 'vqueues',
      partialFeature: 'vqueues_skip_completed',
      msPer100000Calls: 3_000,
      manyCalls: 10_000_000,
      shortcut:
        'To shorten the pause, first restart all nodes with 1.7.11 or later, experimental-enable-vqueues and experimental-enable-vqueues-migration-skip-completed. Stop all delayed sends during that restart, because it migrates the open calls, and a delayed send can then permanently crash a partition. Upgrade when most completed calls have expired.',
      crashesOnDelayedSends: true,
      optIn: { setting: 'experimental-enable-vqueues', since: '1.7.3' },
    },
    wayBack: {
      version: '1.7.3',
      settings: ['experimental-enable-vqueues'],
      warning:
        'The migration cannot be undone. To go back, use 1.7.3 or later with experimental-enable-vqueues = true.',
    },
    features: ['inconsistent_state_mutation_cleanup'],
    oneWaySettings: ['experimental-enable-schema-bilrost-encoding'],
    changes: [
      'The ingress drops the headers x-restate-* that clients send.',
      'The Admin API has no /cluster-health. Probes can use /health.',
      'The SQL table sys_locks replaces sys_keyed_service_status.',
      'Pausing a call aborts its attempt, so a step that is running is executed again.',
      'The migration drops changes of state from the Admin API that still wait for their key.',
    ],
    adds: ['eager-state-keys', 'queue-counters', 'reported-waits', 'strict-patterns'],
  },
  { version: '1.8.1', source: notes('1.8.1'), isTested: true, features: ['preflight_signal_recording'] },
  {
    version: '1.8.2',
    source: `${notes('1.8.2')}, crates/types/src/config, crates/types/src/partitions/features.rs, cli/src/cli_env.rs`,
    settings: [
      { kind: 'new-default', name: 'networking.disable-compression', before: 'false', after: 'true' },
      ...replaced({
        'bifrost.replicated-loglet.log-server-rpc-timeout': 'bifrost.replicated-loglet.rpc-timeout',
        'worker.cleanup-max-in-flight-purges': 'worker.self-proposer-congestion-control.background-share',
      }),
      ...dropped('log-server.always-commit-in-background', 'log-server.incoming-network-queue-length'),
    ],
    features: [
      'byte_offsets',
      'evenly-spaced-service-buckets',
      'invocation_status_output_blob',
      'journal_v1_retired',
      'vq_lifecycle_refined',
    ],
    oneWaySettings: ['experimental-enable-indexes', 'experimental-enable-protocol-v8'],
    changes: [
      'The server does not start with --metadata-store-address, or with an invalid advertised address or host.',
      'Until all nodes are upgraded, `restate invocations` and queries for sys_invocation.status can fail.',
      'A snapshot destination without an interval means a snapshot after 1h and 100,000 records. snapshot-interval = "0" keeps snapshots manual.',
      'Replicas stay on a node that is down for 5m, and leaders only return to it once it has caught up.',
      'Restate runs 16 calls on each connection to a service instead of 128, and replaces connections every 5m.',
      'Calls that only wait are suspended if other calls need their slots.',
      'A message above the size limit pauses its call after the first attempt.',
      'Traffic between nodes is not compressed, unless networking.disable-compression is false.',
      'The column status of sys_vqueues has other values, and some metrics of RocksDB are removed or have other labels.',
      "Restate's CLI reads no .env file, and does not combine variables such as RESTATE_AUTH_TOKEN with a profile.",
    ],
    adds: ['cli-profiles', 'default-snapshots'],
  },
]
