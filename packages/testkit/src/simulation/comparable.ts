import {
  type ErrorRecord,
  type Fact,
  type FactDefinition,
  facts,
  type FactValue,
  type MetadataDigest,
  nodeKey,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import type {
  ClusterStateView,
  EpochMetadata,
  GossipView,
  Ident,
  Json,
  Logs,
  MetadataServerView,
  NodesConfiguration,
  NodeSettings,
  PartitionTable,
} from '@restate-preflight/core/model'

/** A snapshot without the differences between any two clusters: fact ID → subject → value. */
export type Comparable = Readonly<Record<string, Readonly<Record<string, Json>>>>

/**
 * Reduces a snapshot to the parts that are equal for two clusters in the same situation. Removes times, ages, versions, sizes,
 * counters, fingerprints, the name of the cluster, and the leaders of partitions, which are random. Versions and digests are replaced
 * by their relation to the store, and addresses by the names of their nodes.
 */
export const comparable = (snapshot: Snapshot): Comparable => {
  const names = namesIn(snapshot)
  return Object.fromEntries(
    // Expensive facts are read only on request, so snapshots with and without them differ.
    compared
      .filter(({ fact }) => snapshot.facts[fact.id] !== undefined || fact.costly !== true)
      .map(({ fact, say }) => [
        fact.id,
        Object.fromEntries(
          Object.entries(snapshot.facts[fact.id] ?? {})
            .map(
              ([subject, found]) =>
                [names.subject(subject), said(found, subject, say, { snapshot, names })] as const,
            )
            .toSorted(([a], [b]) => (a < b ? -1 : 1)),
        ),
      ]),
  )
}

interface NamedSnapshot {
  readonly snapshot: Snapshot
  readonly names: Names
}

type Say = (value: unknown, subject: string, context: NamedSnapshot) => Json

const said = (fact: Fact<unknown>, subject: string, say: Say, context: NamedSnapshot): Json =>
  fact.status === 'collected'
    ? say(fact.value, subject, context)
    : { unavailable: codeOf(fact.error), layers: layersOf(fact.error, context) }

/**
 * Replaces addresses by names, and removes waiting times. Also removes which peer a node tried last, and which of the waiting nodes
 * was asked for everything, because both are random.
 */
const layersOf = ({ layers }: ErrorRecord, { names }: NamedSnapshot): readonly string[] =>
  layers.map((layer) =>
    names
      .subject(layer)
      .replace(/^stranger at address \d+$/, 'a stranger')
      .replace(/\d+ ms/g, 'a while')
      .replace(/\[[^\]]+\/\]|^peer .*/g, 'a peer')
      .replace(new RegExp(triedInTurn.texts.join('|')), triedInTurn.texts.join(' or ')),
  )

/** Without a leader, a node tries running and stopped peers in turn. */
const triedInTurn = {
  codes: [errorCodes.noMetadataLeader, errorCodes.peerUnreachable],
  texts: ['not leader', 'tcp connect error'],
} as const

const codeOf = ({ code }: ErrorRecord): string =>
  triedInTurn.codes.some((other) => other === code) ? triedInTurn.codes.join(' or ') : code

const row = <D extends FactDefinition<unknown>>(
  fact: D,
  say: (value: FactValue<D>, subject: string, context: NamedSnapshot) => Json,
): { readonly fact: FactDefinition<unknown>; readonly say: Say } => ({ fact, say: say as Say })

const identLine = (ident: Ident): Json => ({
  ...{ status: ident.status, joined: ident.nodeId !== null, roles: ident.roles.toSorted() },
  ...{ admin: ident.adminStatus, worker: ident.workerStatus },
  ...{ logServer: ident.logServerStatus, metadataServer: ident.metadataServerStatus },
  cached: Object.entries(ident.cachedVersions)
    .filter(([, version]) => version > 0)
    .map(([key]) => key),
})

/** The relation of a cached value to the store. */
const copyLine =
  (key: string) =>
  (digest: MetadataDigest, _: string, { snapshot }: NamedSnapshot): Json => {
    const stored = valueOf(snapshot, facts.stored, key)
    return {
      ...digestLine(digest),
      placeholder: digest.version === 0,
      toStore:
        stored == null || digest.version === 0
          ? null
          : `${orderOf(digest.version, stored.version)}, ${digest.digest === stored.digest ? 'equal' : 'unequal'}`,
    }
  }

const orderOf = (version: number | null, stored: number | null): string =>
  version === stored ? 'same version' : (version ?? 0) < (stored ?? 0) ? 'behind' : 'ahead'

const digestLine = ({ version, bodyVersion, codec, failure, unknownFields }: MetadataDigest) => ({
  ...{ codec, decodes: failure === null, unknownFields },
  envelope: bodyVersion === null ? null : orderOf(version, bodyVersion),
})

/** The leader is random, but not whether it can be reached. */
const metadataServerLine = (
  view: MetadataServerView,
  _: string,
  { names, snapshot }: NamedSnapshot,
): Json => ({
  status: view.status,
  members:
    view.configuration === null ? null : Object.keys(view.configuration.members).map(names.id).toSorted(),
  leader:
    view.leader === null
      ? null
      : `${valueOf(snapshot, facts.ident, nodeKey(view.leader)) === undefined ? 'a silent' : 'an answering'} node`,
  hasRaft: view.raft !== null,
})

/** The visible nodes, and the states of the replicas of each partition, without their nodes. */
const clusterStateLine = (
  { refreshedAgoMs, nodes }: ClusterStateView,
  _: string,
  { names }: NamedSnapshot,
): Json => {
  const replicas = nodes.flatMap((node) => (node.state === 'alive' ? node.partitions : []))
  const byPartition = Map.groupBy(replicas, ({ partitionId }) => partitionId)
  return {
    refreshed: refreshedAgoMs !== null,
    nodes: nodes.map(({ id, state }) => `${names.id(id)} ${state}`).toSorted(),
    partitions: [...byPartition]
      .toSorted(([a], [b]) => a - b)
      .map(([partition, of]) =>
        [
          partition,
          ...of
            .map(({ plannedMode, effectiveMode, replayStatus, lastObservedLeaderEpoch, brokenReason }) =>
              [plannedMode, effectiveMode, replayStatus, lastObservedLeaderEpoch !== null, brokenReason].join(
                ' ',
              ),
            )
            .toSorted(),
        ].join(': '),
      ),
  }
}

const nodesLine = (configuration: NodesConfiguration, _: string, { names }: NamedSnapshot): Json => ({
  nodes: configuration.nodes
    .map(({ id: _id, currentGeneration: _generation, address, roles, ...rest }) => ({
      ...rest,
      address: names.text(address),
      roles: roles.toSorted(),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1)),
  tombstones: configuration.tombstones.length,
  names: Object.keys(configuration.nameLookup).toSorted(),
  features: configuration.features,
})

const tableLine = ({ numPartitions, partitions, replication }: PartitionTable): Json => ({
  ...{ numPartitions, replication: { ...replication } },
  partitions: partitions.map(({ id, start, end, logId }) => `${id} ${start}–${end} log ${logId}`),
})

/** The tail segment of each log. */
const logsLine = ({ defaultProvider, logs }: Logs, _: string, { snapshot }: NamedSnapshot): Json => {
  const registered = valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []
  return {
    defaultProvider: JSON.stringify(defaultProvider),
    tails: logs.map(({ id, chain }) => {
      const loglet = chain.at(-1)?.loglet
      if (loglet?.kind !== 'replicated') return `${id} ${loglet?.kind}`
      const { sequencer, replication, nodeset } = loglet
      const isKnown = registered.some((node) => node.id === sequencer.id)
      return `${id} ${JSON.stringify(replication)} of ${nodeset.length}, sequencer ${isKnown ? 'registered' : 'unknown'}`
    }),
  }
}

const epochLine = (epoch: EpochMetadata | null): Json =>
  epoch === null
    ? null
    : {
        claimed: epoch.leader !== null,
        replicas: epoch.current.replicaSet.length,
        replication: { ...epoch.current.replication },
        leads:
          epoch.leader === null || epoch.current.replicaSet.includes(epoch.leader.nodeId.id)
            ? 'a replica'
            : 'another',
        moves: epoch.next !== null,
        ...{ leadershipPolicy: epoch.leadershipPolicy, placementPolicy: epoch.placementPolicy },
      }

const gossipLine = ({ nodes }: GossipView, _: string, { names }: NamedSnapshot): Json =>
  nodes.map(({ id, state }) => `${names.id(id)} ${state}`).toSorted()

/** Values that depend on the name or the addresses of the cluster are replaced by their relation to it. */
const settingsLine = (settings: NodeSettings, _: string, { snapshot }: NamedSnapshot): Json => {
  const {
    'cluster-name': name,
    'metadata-client.addresses': addresses,
    // Local clusters set them.
    'auto-provision': _provisions,
    'base-dir': _folder,
    'rocksdb-total-memory-size': _memory,
    'bifrost.replicated-loglet.sequencer-inactivity-timeout': _missingInOlderRecordings,
    'ingress.request-size-limit': _sizeLimit,
    'metadata-update-interval': _updateInterval,
    'worker.invoker.http-proxy': _proxy,
    'worker.trim-delay-interval': _trimDelay,
    ...others
  } = settings
  return {
    ...others,
    isNamedAsTheCluster: name === valueOf(snapshot, facts.nodesConfiguration)?.clusterName,
    metadataServers: addresses?.split(' ').map((place) => place.replace(/#.*/, '')) ?? null,
  }
}

const compared = [
  row(facts.addressContact, ({ node }, _, { names }) => names.subject(node)),
  row(facts.ident, identLine),
  row(facts.cachedNodesConfiguration, copyLine('nodes_config')),
  row(facts.cachedPartitionTable, copyLine('partition_table')),
  row(facts.cachedLogs, copyLine('bifrost_config')),
  row(facts.fingerprint, (fingerprint, _, { snapshot }) =>
    fingerprint === null
      ? null
      : fingerprint === valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint,
  ),
  row(facts.metadataServer, metadataServerLine),
  row(facts.clusterState, clusterStateLine),
  row(facts.gossip, gossipLine),
  row(facts.settings, settingsLine),
  row(facts.linearizableRead, ({ version, clusterFingerprint }) => [
    version !== null,
    clusterFingerprint !== null,
  ]),
  row(facts.advertised, ({ address, nodeId }, _, { names }) => [names.text(address), nodeId !== null]),
  row(facts.stored, (digest) => (digest === null ? null : digestLine(digest))),
  row(facts.nodesConfiguration, nodesLine),
  row(facts.partitionTable, tableLine),
  row(facts.logs, logsLine),
  row(facts.epoch, epochLine),
  row(facts.storedAfter, (versions) =>
    Object.entries(versions).map(([key, version]) => `${key} ${version !== null}`),
  ),
]

interface Names {
  readonly id: (id: number | string) => string
  /** Replaces the subject of a fact: the key or address of a node, or another value. */
  readonly subject: (subject: string) => string
  /** Replaces the addresses in a text. */
  readonly text: (text: string) => string
}

/** A node that is not registered is named by its position in the given addresses; 0 if its address was not given. */
const namesIn = ({ nodes, addresses }: Snapshot): Names => {
  const named = nodes.map((node) => ({
    ...node,
    name: node.name ?? `stranger at address ${addresses.indexOf(node.address) + 1}`,
  }))
  const byId = new Map(named.flatMap(({ id, name }) => (id === null ? [] : [[String(id), name] as const])))
  const byAddress = new Map(named.map(({ address, name }) => [address, name]))
  const byKey = new Map(named.map(({ key, name }) => [key, name]))
  const text = (line: string): string =>
    line.replace(/(?:https?:\/\/)?\d+(?:\.\d+){3}:\d+/g, (found) => {
      const address = found.startsWith('http') ? found : `http://${found}`
      return byAddress.get(address) ?? 'elsewhere'
    })
  return {
    id: (id) => byId.get(String(id)) ?? 'unknown',
    subject: (subject) => byKey.get(subject) ?? text(subject),
    text,
  }
}
