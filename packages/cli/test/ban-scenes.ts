import { defineCheck, definePlugin, facts, type MetadataDigest } from '@restate-preflight/core'
import type { Ident, NodesConfiguration, Partition, Segment } from '@restate-preflight/core/model'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import { cluster } from '@restate-preflight/kubernetes/test/guard-scenes'

export { cluster }

const all = ['N1', 'N2', 'N3']

const stored = (builder: ClusterBuilder, key: string, change: Partial<MetadataDigest>) =>
  builder.change(facts.stored, (value) => value && { ...value, ...change }, key)

export const idents = (builder: ClusterBuilder, change: (ident: Ident) => Partial<Ident>, nodes = all) =>
  nodes.reduce((own, node) => own.change(facts.ident, (one) => ({ ...one, ...change(one) }), node), builder)

const cachedTable = (builder: ClusterBuilder, partitionTable: number) =>
  idents(builder, ({ cachedVersions }) => ({ cachedVersions: { ...cachedVersions, partitionTable } }))

export const register = (change: Partial<NodesConfiguration>, builder = cluster()) =>
  builder.change(facts.nodesConfiguration, (value) => ({ ...value, ...change }))

const partitions = (change: (partition: Partition) => Partial<Partition>, builder = cluster()) =>
  builder.change(facts.partitionTable, (table) => ({
    ...table,
    partitions: table.partitions.map((one) => ({ ...one, ...change(one) })),
  }))

export const firstPartition = (change: Partial<Partition>) => partitions(({ id }) => (id === 0 ? change : {}))

const chain = (edit: (first: Segment, other: Segment) => readonly Segment[]) =>
  cluster().change(facts.logs, (value) => {
    const [first, other] = value.logs.map((log) => log.chain[0]) as [Segment, Segment]
    return {
      ...value,
      logs: value.logs.map((log) => (log.id === 0 ? { ...log, chain: edit(first, other) } : log)),
    }
  })

const seal = { kind: 'sealed', permanent: false, params: {} } as const

/** All nodes have this version of the partition table. */
export const tableAt = (version: number) => {
  const copy = { version, bodyVersion: version, digest: `v${version}` }
  const builder = cluster()
    .change(facts.partitionTable, (table) => ({ ...table, version }))
    .change(facts.storedAfter, (versions) => ({ ...versions, partition_table: version }))
  for (const node of all) builder.change(facts.cachedPartitionTable, (value) => ({ ...value, ...copy }), node)
  return cachedTable(stored(builder, 'partition_table', copy), version)
}

export const swappedLogs = () => partitions(({ id }) => (id < 2 ? { logId: 1 - id } : {}), tableAt(6))

/** All rules are medium, and the profile `maintenance` only selects the one with its tag. */
export const acme = definePlugin('acme', [
  defineCheck({
    id: 'acme/names-are-short',
    should: 'the cluster has a name that the start script accepts',
    facts: { configuration: facts.nodesConfiguration },
    messages: { long: { summary: 'The name is too long', keepNodesRunning: true } },
    run: ({ facts: { configuration }, report }) => {
      if (configuration.clusterName.length > 40) report('long', {})
    },
  }),
  defineCheck({
    id: 'acme/nodes-rested',
    should: 'no node with a history is marked as tired',
    per: 'node',
    tags: ['maintenance'],
    required: false,
    facts: { history: facts.history, settings: facts.settings },
    messages: { tired: { summary: 'A node is tired', keepNodesRunning: true } },
    run: ({ facts: { history, settings }, report }) => {
      if (history.lostContacts === 0 && settings['worker.snapshots.destination'] === 's3://b/tired')
        report('tired', {})
    },
  }),
  defineCheck({
    id: 'acme/destination-kept',
    should: 'the nodes keep their snapshot destination',
    per: 'node',
    phase: 'compared',
    facts: { settings: facts.settings },
    messages: { moved: { summary: 'The destination has changed', keepNodesRunning: true } },
    run: ({ facts: { settings }, previous, report }) => {
      const key = 'worker.snapshots.destination'
      if (previous('settings')?.[key] !== settings[key]) report('moved', {})
    },
  }),
])

export interface Reason {
  readonly damaged: () => ClusterBuilder
  /** What the history has a run of. Default: `cluster()`. */
  readonly audited?: () => ClusterBuilder
  /** Whether `check` and `status` see it, which read neither the history nor the caches of the nodes. */
  readonly isHidden?: true
}

const seen = (damaged: Reason['damaged']): Reason => ({ damaged })
const hidden = (damaged: Reason['damaged']): Reason => ({ damaged, isHidden: true })

/** A cluster for each message that forbids restarts. */
export const reasons: Readonly<Record<string, Reason>> = {
  'health/metadata-path identity-differs': seen(() =>
    all.reduce((own, node) => own.lose(facts.linearizableRead, node, 'RP4009'), cluster()),
  ),
  'consistency/cache-matches-store value-refused': seen(() => cachedTable(cluster(), 4)),
  'consistency/cache-not-ahead cache-ahead': seen(() => cachedTable(cluster(), 9)),
  'provisioning/log-provider-replicated in-memory': seen(() =>
    cluster().change(facts.logs, (logs) => ({ ...logs, defaultProvider: { kind: 'in-memory' as const } })),
  ),
  'consistency/chain-covers-records segment-missing': seen(() => {
    const copy = { logId: 0, segment: 9, tail: 11, globalTail: 11, isSealed: false, silentSeconds: 0 }
    return cluster().set(facts.logletTails, {
      unanswered: [],
      copies: [1, 2, 3].map((node) => ({ ...copy, node })),
    })
  }),
  'consistency/chain-covers-records records-cut-off': seen(() =>
    chain((first) => [first, { ...first, baseLsn: '2', loglet: seal }]),
  ),
  'consistency/chain-ordered lsn-out-of-order': seen(() => chain((first) => [{ ...first, baseLsn: '0' }])),
  'consistency/envelope-version-matches-body versions-differ': seen(() =>
    stored(cluster(), 'pp_epoch_0', { version: 3 }),
  ),
  'consistency/features-kept features-lost': hidden(() => register({ features: [] })),
  'consistency/features-kept features-added': {
    ...hidden(cluster),
    audited: () => register({ features: [] }),
  },
  'consistency/generation-current register-behind': seen(() =>
    idents(cluster(), () => ({ nodeId: { id: 2, generation: 4 } }), ['N2']),
  ),
  'consistency/key-space-covered-once gap': seen(() => firstPartition({ start: '1' })),
  'consistency/key-space-covered-once overlap': seen(() => firstPartition({ end: String(2n ** 62n + 9n) })),
  'consistency/key-space-covered-once inverted-range': seen(() => firstPartition({ start: '9', end: '1' })),
  'consistency/leader-matches-epoch epoch-unknown-to-store': seen(() =>
    cluster().change(facts.epoch, (epoch) => epoch && { ...epoch, epoch: '0' }, '0'),
  ),
  'consistency/loglet-ids-derive-from-log id-shared': seen(() =>
    chain((first, other) => [{ ...first, loglet: other.loglet }]),
  ),
  'consistency/logs-open sealed-inside': seen(() =>
    chain((first) => [
      { ...first, loglet: seal },
      { ...first, index: first.index + 1, baseLsn: '9' },
    ]),
  ),
  'consistency/metadata-decodable undecodable': seen(() => {
    const failure = { path: '$', offset: 0, reason: 'there is no codec 9' }
    return stored(cluster(), 'pp_epoch_0', { bodyVersion: null, digest: null, failure })
  }),
  'consistency/metadata-not-edited edited': hidden(swappedLogs),
  'consistency/names-lead-to-nodes lookup-differs': seen(() =>
    register({ nameLookup: { 'restate-0': 2, 'restate-1': 1, 'restate-2': 3 } }),
  ),
  'consistency/partition-count-matches id-repeated': seen(() => partitions(({ id }) => ({ id: id % 3 }))),
  'consistency/partition-has-epoch epoch-lost': seen(() => cluster().set(facts.epoch, null, '0')),
  'consistency/partition-has-log log-lost': seen(() =>
    cluster().change(facts.logs, (logs) => ({ ...logs, logs: logs.logs.slice(1) })),
  ),
  'consistency/partition-has-log log-changed': seen(() => firstPartition({ logId: 7 })),
  'consistency/partition-has-log log-shared': seen(() => firstPartition({ logId: 1 })),
  'consistency/same-version-same-body bodies-differ': hidden(() =>
    stored(cluster(), 'partition_table', { digest: 'reversed' }),
  ),
  'consistency/versions-never-fall version-fell': hidden(() =>
    stored(cluster(), 'pp_epoch_0', { version: 2, bodyVersion: 2 }),
  ),
  'consistency/versions-never-fall key-gone': hidden(() => cluster().set(facts.stored, null, 'pp_epoch_2')),
  'acme/names-are-short long': seen(() => register({ clusterName: 'x'.repeat(41) })),
  'acme/nodes-rested tired': hidden(() =>
    cluster().change(
      facts.settings,
      (own) => ({ ...own, 'worker.snapshots.destination': 's3://b/tired' }),
      'N2',
    ),
  ),
  'acme/destination-kept moved': hidden(() =>
    cluster().change(
      facts.settings,
      (own) => ({ ...own, 'worker.snapshots.destination': 's3://b/new' }),
      'N2',
    ),
  ),
}
