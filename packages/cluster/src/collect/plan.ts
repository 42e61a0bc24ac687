import { facts, type FactDefinition } from '@restate-preflight/core'
import type { LaterKey } from '@restate-preflight/core/model'
import {
  allSettings,
  findDeclaredSetting,
  foundationFacts,
  laterKeys,
  withSources,
} from '@restate-preflight/core/host'

/** The requests that the wanted facts need. */
export interface RequestPlan {
  /** Whether the snapshot will contain this fact. */
  wants(fact: FactDefinition<unknown>): boolean
  /** The IDs of the wanted facts that hold settings beyond the list of `facts.settings`. */
  readonly furtherSettings: readonly string[]
  /** Requests to every node. */
  readonly ofNodes: NodeQuestions
  /** Requests to the given addresses. */
  readonly ofGiven: NodeQuestions
  /** Keys to read from the store through any node. Includes `nodes_config` unless every node is asked for it anyway. */
  readonly storeKeys: readonly ('nodes_config' | 'partition_table' | 'bifrost_config')[]
  /** Optional keys, read only after a route has proven to work. */
  readonly laterKeys: readonly LaterKey[]
  readonly epochs: boolean
  readonly versionsAfter: boolean
  readonly advertised: boolean
}

/** `instead`: only if the metadata store does not return the value soon. */
export type CacheQuestion = boolean | 'instead'

export interface NodeQuestions {
  readonly cachedNodes: CacheQuestion
  readonly cachedPartitionTable: CacheQuestion
  readonly cachedLogs: CacheQuestion
  readonly metadataServer: boolean
  readonly clusterState: boolean
  readonly linearizableRead: boolean
  readonly metrics: boolean
  readonly gossip: boolean
}

/** `needs` are fact IDs; undefined stands for all facts except expensive ones. The basic facts of every snapshot are always read. */
export const planFor = (needs: ReadonlySet<string> | undefined, withoutEpochs = false): RequestPlan => {
  const implied = withSources([...foundationFacts.map(({ id }) => id), ...(needs ?? [])])
  const wants = (fact: FactDefinition<unknown>) =>
    (needs === undefined && fact.costly !== true) || implied.has(fact.id)
  const stored = wants(facts.stored)
  const epochs = (stored && !withoutEpochs) || wants(facts.epoch)
  const trimPoints = wants(facts.trimPoint)
  const partitionTable = stored || epochs || trimPoints || wants(facts.partitionTable)
  const logs = stored || trimPoints || wants(facts.logs)
  const linearizableRead = wants(facts.linearizableRead) || wants(facts.fingerprint)
  const ofNodes: NodeQuestions = {
    cachedNodes: wants(facts.cachedNodesConfiguration) || (linearizableRead && 'instead'),
    cachedPartitionTable: wants(facts.cachedPartitionTable) || (partitionTable && 'instead'),
    cachedLogs: wants(facts.cachedLogs) || (logs && 'instead'),
    metadataServer: wants(facts.metadataServer),
    clusterState: wants(facts.clusterState) || wants(facts.clock) || wants(facts.crashingReplicas),
    linearizableRead,
    metrics: wants(facts.metrics),
    gossip: wants(facts.gossip),
  }
  return {
    wants,
    furtherSettings: [...implied].filter(
      (id) => id === allSettings.id || findDeclaredSetting(id) !== undefined,
    ),
    ofNodes,
    // Shows which cluster the address belongs to and which other nodes there are, even if the metadata store was replaced or is down.
    ofGiven: { ...ofNodes, cachedNodes: true },
    storeKeys: [
      ...(ofNodes.linearizableRead ? [] : (['nodes_config'] as const)),
      ...(partitionTable ? (['partition_table'] as const) : []),
      ...(logs ? (['bifrost_config'] as const) : []),
    ],
    laterKeys: stored ? laterKeys : [],
    epochs,
    versionsAfter: wants(facts.storedAfter) || wants(facts.lostRegistryCodecs),
    advertised: wants(facts.advertised),
  }
}
