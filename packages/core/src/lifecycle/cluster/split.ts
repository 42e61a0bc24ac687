import { preflight } from '../../steps/command.ts'
import { identOf, type ClusterView } from '../cluster-view.ts'
import type { ClusterStateDefinition } from '../definition.ts'

export const split: ClusterStateDefinition = {
  state: 'split',
  meaning: 'There are two clusters instead of one. This happens if two nodes were provisioned.',
  holds: 'the nodes report more than one cluster fingerprint',
  usualSeconds: null,
  ends: 'by-repair',
  stage: null,
  next: ['forming', 'degraded', 'serving', 'metadata-unavailable'],
  judge: (view) => {
    const fingerprints = new Set([...view.fingerprints.values()].flatMap((found) => [...found]))
    if (fingerprints.size < 2) return null
    const names = clusterNames(view)
    return {
      because:
        names.length < 2
          ? `the nodes report ${fingerprints.size} different cluster fingerprints`
          : `the nodes belong to ${names.length} clusters: ${names.join(', ')}`,
    }
  },
  nextSteps: (view) =>
    clusterNames(view).length > 1
      ? ['Check one cluster at a time: pass only the addresses of its nodes. Do not provision anything.']
      : [
          'Stop writing to the cluster. Do not provision anything.',
          'Find out who uses each cluster. Two teams may have used the same cluster name. Then check one cluster at a time.',
          {
            text: 'If one of them was provisioned by mistake and has no data, see:',
            command: preflight('explain', 'provisioning/one-cluster'),
          },
        ],
}

const clusterNames = (view: ClusterView): readonly string[] => [
  ...new Set([...view.fingerprints.keys()].flatMap((key) => identOf(view, key)?.clusterName ?? [])),
]
