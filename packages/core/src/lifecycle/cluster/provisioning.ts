import { restatectl } from '../../steps/command.ts'
import type { ActionText } from '../../steps/action.ts'
import { cachedVersion } from '../../metadata/places.ts'
import { identOf, type ClusterView } from '../cluster-view.ts'
import type { ClusterStateDefinition } from '../definition.ts'
import { isYoung, wasNeverRestarted } from './bootstrap.ts'
import { agree, list } from '../../words/words.ts'

export const provisioning: ClusterStateDefinition = {
  state: 'provisioning',
  meaning:
    'The cluster is being provisioned. The list of nodes exists, but the logs or the partition table do not.',
  holds: 'the metadata store contains nodes_config, but not bifrost_config or partition_table',
  usualSeconds: [0, 1],
  ends: 'by-itself',
  stage: 1,
  next: ['forming', 'bootstrapping', 'metadata-unavailable', 'degraded'],
  judge: (view) => {
    const missing = view.absentKeys.filter((key) => key === 'bifrost_config' || key === 'partition_table')
    // Provisioning writes nodes_config first. If only caches have it, the store has lost it.
    const isNew = view.nodesConfiguration !== undefined && !view.absentKeys.includes('nodes_config')
    if (missing.length === 0 || !isNew) return null
    return {
      because: `${list(missing)} ${agree(missing.length, 'does', 'do')} not exist in the metadata store yet`,
      waitsFor: missing.map((key) => `${key} to be written`),
    }
  },
  nextSteps: (view) => {
    const lost = lostKeys(view)
    return lost.length === 0
      ? stepsFor(view)
      : [
          {
            text: `Do not provision, and do not restart any node: the metadata store has lost ${list(lost)}, and the running nodes may have the last copies.`,
            dangerous: true,
          },
          {
            text: 'Check `metadata-client` in the configuration of the nodes. If it still leads to the original metadata store, restore the data of this store from its disks or a backup.',
            dangerous: true,
          },
        ]
  },
}

const stepsFor = (view: ClusterView): readonly ActionText[] => [
  'Wait. This usually takes less than a second.',
  {
    text: 'If this takes longer than 30 s, provisioning was interrupted. Run it again on the same node with the same flags:',
    command: restatectl('provision', '--address', seedAddress(view)),
  },
]

/**
 * The keys that the store has lost. A new cluster gets them in this order, and nodes only cache what has been stored. Logs are created after
 * the partition table.
 */
const lostKeys = (view: ClusterView): readonly string[] => {
  const { absentKeys, idents, partitionTable, logs } = view
  if (isYoung(view) && wasNeverRestarted(view)) return []
  const isCached = (key: 'bifrost_config' | 'partition_table') =>
    [...idents.values()].some((fact) => fact.status === 'collected' && cachedVersion(fact.value, key) > 0)
  const isLost = {
    bifrost_config: isCached('bifrost_config') || partitionTable !== undefined,
    partition_table: isCached('partition_table') || (logs?.logs.length ?? 0) > 0,
  }
  return absentKeys.filter((key) => (key === 'bifrost_config' || key === 'partition_table') && isLost[key])
}

/** Only a node with the metadata-server role can be provisioned (`replicated.rs`). */
const seedAddress = (view: ClusterView): string => {
  const capable = view.nodes.filter(({ key }) => identOf(view, key)?.roles.includes('metadata-server'))
  return (capable[0] ?? view.nodes[0])?.address ?? 'http://localhost:5122'
}
