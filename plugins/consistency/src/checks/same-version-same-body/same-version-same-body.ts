import {
  agree,
  clusterSubject,
  compareText,
  defineCheck,
  errorRecord,
  facts,
  list,
  type MetadataDigest,
  nodeKey,
  preflight,
} from '@restate-preflight/core'
import { cachedVersion } from '@restate-preflight/core/helpers'
import type { NodesConfiguration } from '@restate-preflight/core/model'
import { nodesWithout } from '../../older-servers.ts'
import { causesOfDifference } from '../../split-clusters.ts'
import { undecoded } from '../../undecoded.ts'
import { correctByHand, keepRunning } from '../../repairs.ts'
import { type ValueCopy, theStore } from './copy.ts'
import { repairRegistry, whyNotComparable } from './registry.ts'

/** The metadata that nodes return from their caches, with the name of the fact. */
const caches = [
  { key: 'nodes_config', cache: 'nodesConfiguration' },
  { key: 'partition_table', cache: 'partitionTable' },
  { key: 'bifrost_config', cache: 'logs' },
  { key: 'schema_registry', cache: 'registry' },
] as const

export const sameVersionSameBody = defineCheck({
  id: 'consistency/same-version-same-body',
  should: 'a version of a metadata object has the same content on every node and in the metadata store',
  tags: ['metadata', 'gate'],
  severity: 'critical',
  per: 'metadata-key',
  facts: {
    nodesConfiguration: facts.cachedNodesConfiguration,
    partitionTable: facts.cachedPartitionTable,
    logs: facts.cachedLogs,
    registry: facts.cachedRegistry,
    idents: facts.ident,
    stored: facts.stored,
    fingerprints: facts.fingerprint,
    configuration: facts.nodesConfiguration,
  },
  absence: {
    // Snapshots of earlier releases have no registries of nodes.
    spared: ['stored', 'configuration', 'registry'],
    handled: ['nodesConfiguration', 'partitionTable', 'logs', 'idents', 'fingerprints'],
  },
  messages: {
    'bodies-differ': {
      keepNodesRunning: true,
      summary: '{key} {key|has|have} different contents under the same version',
      details: 'Version {version} of {key}: {holders}.',
      impact:
        'The nodes work with different metadata, and do not notice it because they compare only versions. A node that restarts loads the stored content, and can lose state.',
      fix: [
        keepRunning,
        'Check whether nodes of two clusters are mixed (provisioning/one-cluster), or whether the metadata store was edited by hand.',
        {
          text: 'Compare the content in the caches of the nodes. For <NODE>, use the ID of each node:',
          command: preflight('metadata', 'get', '{key}', '--at', 'cached', '--node', '<NODE>'),
        },
        correctByHand('consistency/same-version-same-body'),
      ],
    },
  },
  unchanged: ['version'],
  run({ target, look, facts, available, nameOf, report, unknown, notApplicable }) {
    const kind = caches.find(({ key }) => key === target.id)
    if (kind === undefined) return notApplicable('nodes do not cache it')
    const stored = look('stored')
    const isRegistry = kind.key === 'schema_registry'
    const answering = isRegistry ? [...available('idents')] : []
    const holding = answering.filter(([, ident]) => cachedVersion(ident, kind.key) > 0)
    const copies = holding.map(([node]) => look('registry', node))
    const reason = answering.length > 0 ? whyNotComparable(copies, stored) : null
    if (reason !== null) return notApplicable(reason)
    const configuration = available('configuration').get(clusterSubject)
    const incomplete = new Set(kind.key === 'nodes_config' ? listNodesThatDropFeatures(configuration) : [])
    const places = comparable([
      ...[...available(kind.cache)].filter(([node]) => !incomplete.has(node)),
      ...(stored.status === 'collected' && stored.value !== null ? [[theStore, stored.value] as const] : []),
    ])
    const byVersion = Map.groupBy(places, ({ version }) => version)
    const differing = [...byVersion].filter(([, held]) => new Set(held.map(({ digest }) => digest)).size > 1)
    if (differing.length === 0) {
      // A registry is large enough to exceed a limit of this run on a node that works, and that node may have the only good copy.
      for (const copy of copies) if (copy.status === 'unavailable') return unknown(copy.error)
      const values = [...available(kind.cache).values(), stored.status === 'collected' ? stored.value : null]
      if (values.some((value) => value?.notUnpacked === 'too-large'))
        return unknown(errorRecord('RP5010', { target: target.id }))
    }
    if (differing.length === 0 && places.length < 2) {
      if (facts.stored === null) return notApplicable('it does not exist')
      const why = 'fewer than two places hold a content that can be decoded'
      return unknown(stored.status === 'collected' && stored.value?.failure ? undecoded(target.id, why) : why)
    }
    for (const [version, held] of differing) {
      const byDigest = Map.groupBy(held, ({ digest }) => digest)
      const holders = [...byDigest].map(([digest, holding]) => {
        const places = holding.map(({ place }) => nameOf(place))
        return `${list(places)} ${agree(places.length, 'has', 'have')} content ${digest.slice(0, 12)}`
      })
      const onNodes = held
        .filter(({ place }) => place !== theStore)
        .map(({ place, digest }) => ({ node: place, content: digest }))
      const data = { key: target.id, version, holders: holders.toSorted(compareText) }
      const follows = causesOfDifference(onNodes, available('fingerprints'))
      const fix = isRegistry && follows.length === 0 ? repairRegistry(held, places) : null
      report('bodies-differ', data, { magnitude: byDigest.size - 1, follows, ...(fix && { fix }) })
    }
  },
})

/** Their copy of nodes_config lacks the features, which `consistency/features-kept` reports. The repair is to stop them. */
const listNodesThatDropFeatures = (configuration: NodesConfiguration | undefined): readonly string[] => {
  if (!configuration?.features?.length) return []
  return nodesWithout(configuration, 'cluster-features').map(({ id }) => nodeKey(id))
}

/** Contents that can be compared. Version 0 is a placeholder that each node creates itself. */
const comparable = (
  held: readonly (readonly [place: string, value: MetadataDigest])[],
): readonly ValueCopy[] =>
  held.flatMap(([place, { bodyVersion, digest, codec }]) =>
    bodyVersion === null || bodyVersion === 0 || digest === null
      ? []
      : [{ place, version: bodyVersion, digest, codec }],
  )
