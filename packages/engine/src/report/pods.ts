import { type Action, counted, facts, type Finding, type Snapshot, valueOf } from '@restate-preflight/core'
import { dayMs, kubectl, toAction } from '@restate-preflight/core/host'
import type { PodView } from '@restate-preflight/core/model'

/** Further pods are only in the snapshot. */
const maxPods = 3

/** Adds what is wrong with the pods of the nodes to a finding about these nodes, and how to find out more. */
export const withPods = (finding: Finding, snapshot: Snapshot): Finding => {
  const nowMs = Date.parse(snapshot.endedAt)
  const troubled = (valueOf(snapshot, facts.pods)?.pods ?? [])
    .filter(({ node }) => finding.targets.some(({ kind, id }) => kind === 'node' && id === node))
    .map((pod) => ({ ...pod, lastExit: hasCrashed(pod, nowMs) ? pod.lastExit : null }))
    .filter(({ status, lastExit }) => status !== 'Running' || lastExit !== null)
    .slice(0, maxPods)
  if (troubled.length === 0) return finding
  return {
    ...finding,
    details: [finding.details, ...troubled.flatMap(sentencesOf)].join(' ').trim(),
    actions: [...troubled.flatMap(stepsFor), ...finding.actions],
  }
}

/** Kubernetes keeps the last exit of a container for as long as its pod exists. */
const hasCrashed = ({ lastExit }: PodView, nowMs: number): boolean =>
  lastExit !== null &&
  lastExit.exitCode !== 0 &&
  (lastExit.at === null || nowMs - Date.parse(lastExit.at) < dayMs)

const sentencesOf = ({ name, status, message, restarts, lastExit, kubeNode }: PodView): readonly string[] => {
  if (status === 'Missing') return [`The pod ${name} does not exist.`]
  if (status === 'NodeLost') return [`The Kubernetes node ${kubeNode} of the pod ${name} does not respond.`]
  const restarted = restarts === 0 ? '' : ` after ${counted(restarts, 'restart')}`
  return [
    `The pod ${name} has the status ${status}${restarted}${message === null ? '' : `: ${message.replace(/\.$/, '')}`}.`,
    ...(lastExit === null
      ? []
      : [`Its container last ended with ${lastExit.reason} (exit code ${lastExit.exitCode}).`]),
  ]
}

const stepsFor = ({ name, status, lastExit, kubeNode }: PodView): readonly Action[] => {
  if (status === 'Missing')
    return [
      toAction({
        text: `Check the replicas and the events of the StatefulSet of ${name}:`,
        command: kubectl('describe', 'statefulset', name.replace(/-\d+$/, '')),
      }),
    ]
  if (status === 'NodeLost')
    return [
      toAction({
        text: `Start ${kubeNode}, or restore its network. To see its state:`,
        command: kubectl('describe', 'node', kubeNode ?? '<NODE>'),
      }),
    ]
  if (lastExit === null)
    return [toAction({ text: `Read the events of ${name}:`, command: kubectl('describe', 'pod', name) })]
  // Until the container is restarted, the one that ended is not the previous one.
  const previous = status === lastExit.reason ? [] : ['--previous']
  return [
    toAction(
      lastExit.reason === 'OOMKilled'
        ? {
            text: `Raise the memory limit of ${name}, or lower \`rocksdb-total-memory-size\`. To see the limit:`,
            command: kubectl('describe', 'pod', name),
          }
        : { text: `Read why ${name} ended:`, command: kubectl('logs', name, ...previous, '--tail', '50') },
    ),
  ]
}
