import type { ClusterView } from '../cluster-view.ts'
import type { ClusterStateDefinition } from '../definition.ts'
import { wasNotAsked } from '../node-states.ts'
import { describeVersions, versionsInUse } from '../../versions/versions-in-use.ts'
import { agree } from '../../words/words.ts'
import { leadersAreVouchedFor } from './bootstrap.ts'

export const serving: ClusterStateDefinition = {
  state: 'serving',
  meaning: 'Every node is serving, the metadata store can be read, and every partition has a leader.',
  holds:
    'every node that was checked is serving, a linearizable read succeeded, and an admin node reports a leader for every partition (if one was checked)',
  usualSeconds: null,
  ends: 'lasts',
  stage: 2,
  // While leaders settle, about 9 s after provisioning, a partition may lose its leader once more.
  next: ['degraded', 'reconfiguring', 'metadata-unavailable', 'bootstrapping', 'forming', 'split'],
  // Nodes that were skipped on purpose are not included.
  judge: (view) => {
    const asked = view.nodes.filter((node) => !wasNotAsked(view, node))
    const because =
      asked.length === view.nodes.length
        ? agree(asked.length, 'the only node is serving', `all ${asked.length} nodes are serving`)
        : `${asked.length} of ${view.nodes.length} nodes were checked and are serving`
    return {
      because: [
        because,
        ...(leadersAreVouchedFor(view) ? [] : ['the partition leaders were not checked']),
        ...(replicasWereRead(view) ? [] : ['the partition replicas were not checked']),
      ].join('; '),
    }
  },
  nextSteps: (view) => unfinishedUpgrade(view),
}

/** During an upgrade, nodes may run different versions. The cluster keeps serving. */
const unfinishedUpgrade = ({ nodesConfiguration, nameOf }: ClusterView): readonly string[] => {
  const versions = nodesConfiguration === undefined ? [] : versionsInUse(nodesConfiguration)
  return versions.length > 1 ? [`Finish the upgrade: ${describeVersions(versions, nameOf)}.`] : []
}

/** Some runs skip the epochs to read less, because there is one for each partition. */
const replicasWereRead = ({ partitionTable, epochs }: ClusterView): boolean =>
  (partitionTable?.partitions ?? []).length === 0 || epochs.size > 0
