import { type ActionDraft, agree, compareText, list, nodeKey, restatectl } from '@restate-preflight/core'
import { kubectl } from '@restate-preflight/core/helpers'
import { podsIn } from '@restate-preflight/core/host'
import type { Asking } from '../question/situation.ts'

/** How to remove nodes that are empty. */
export const listLastSteps = (asking: Asking): readonly ActionDraft[] => {
  const command = restatectl('nodes', 'remove', '--nodes', [...asking.question.nodes].map(nodeKey).join())
  const { leaving, later } = findPods(asking)
  // The operator and Restate's chart both use this name, and keep the claim after a scale-down.
  const claims = leaving.map((name) => `storage-${name}`)
  const deleteClaims = `Then delete the volume ${agree(claims.length, 'claim', 'claims')}, because a pod with the data of a removed node keeps crashing:`
  if (leaving.length === 0)
    return [{ text: `${keepContact} Stop the server, and then remove the node:`, command }]
  if (later.length === 0)
    return [
      {
        text: `Lower the replicas in the \`RestateCluster\` or in the values of the Helm chart, so that only ${list(leaving)} ${agree(leaving.length, 'stops', 'stop')}. Then remove the node:`,
        command,
      },
      { text: deleteClaims, command: kubectl('delete', 'pvc', ...claims) },
    ]
  return [
    {
      text: `${keepContact} The pods also need \`auto-provision = false\`, or an empty pod can create a second cluster. Then remove the node:`,
      command,
    },
    { text: deleteClaims, command: kubectl('delete', 'pvc', ...claims, '--wait=false') },
    {
      text: 'Delete the pod. Its replacement gets an empty volume, and joins as a new node:',
      command: kubectl('delete', 'pod', ...leaving),
    },
  ]
}

/** A note for every answer about the removal of a pod that is not the last one. */
export const noteReplacedPods = (asking: Asking): readonly string[] => {
  const { leaving, later } = findPods(asking)
  if (asking.question.step !== 'remove' || later.length === 0) return []
  return [
    `A StatefulSet can only replace ${list(leaving)}: fewer replicas would stop ${later.at(-1)}. To replace a pod, follow the steps until the answer is yes. The last steps delete the pod and its volume claim. To shrink the cluster, ask about ${later.at(-1)} instead.`,
  ]
}

const keepContact = 'If you have set `metadata-client.addresses`, check that it leads to a node that stays.'

/** The pods that leave, and those that stay although they have a higher number in the same StatefulSet. */
const findPods = ({ snapshot, question }: Asking): Record<'leaving' | 'later', readonly string[]> => {
  const keys = [...question.nodes].map(nodeKey)
  const leaving: string[] = []
  const later: string[] = []
  for (const { name, node } of podsIn(snapshot).toSorted((a, b) => compareText(a.name, b.name))) {
    if (keys.some((key) => key === node)) leaving.push(name)
    else if (leaving.some((other) => dropNumber(other) === dropNumber(name))) later.push(name)
  }
  return { leaving, later }
}

const dropNumber = (pod: string): string => pod.replace(/\d+$/, '')
