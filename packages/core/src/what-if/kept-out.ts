import { type Action, toAction } from '../steps/action.ts'
import { preflight, restatectl } from '../steps/command.ts'
import { freezeReason, type RegisteredNode } from '../model/index.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import { agree, firstOf, list, type NameOf } from '../words/words.ts'
import type { ClusterParts } from './parts-of.ts'

const maxListed = 10

/** Whether a node is being drained, which is the first step to remove it. A node that lost the worker role keeps its worker state. */
export const isLeaving = ({ roles, workerState }: RegisteredNode): boolean =>
  roles.includes('worker') && workerState === 'draining'

/** For each state that keeps log servers out of new segments, the step that undoes it. A new server leaves `provisioning` on its own. */
export const admitLogServers = (nodes: readonly RegisteredNode[], nameOf: NameOf): readonly Action[] => {
  const servers = nodes.filter(({ roles }) => roles.includes('log-server'))
  return [...Map.groupBy(servers, ({ storageState }) => storageState)].flatMap(([state, own]) => {
    const ids = own.map(({ id }) => nodeKey(id))
    const cause = `${list(ids.map(nameOf))} ${agree(ids.length, 'has', 'have')} the storage state ${state}.`
    const undo = ['--node', ids.join(), '--storage-state', 'read-write']
    const them = agree(ids.length, 'it', 'them')
    if (state === 'read-only')
      return toAction({
        text: `${cause} Let ${them} store new log segments again:`,
        command: restatectl('nodes', 'set-storage-state', ...undo),
      })
    if (state === 'disabled' || state === 'gone')
      return toAction({
        text: `${cause} If no data was deleted from ${them}, let ${them} store logs again:`,
        command: restatectl('nodes', 'set-storage-state', ...undo, '--force'),
        dangerous: true,
      })
    return state === 'data-loss'
      ? toAction({
          text: `${cause} For the steps to repair ${them}:`,
          command: preflight('check', 'health/log-storage-intact'),
        })
      : []
  })
}

/** The steps that undo what keeps worker nodes from getting replicas of these partitions. */
export const admitWorkerNodes = (
  { configuration, epochs, nameOf }: ClusterParts,
  partitions: readonly string[],
): readonly Action[] => {
  const frozen = partitions.filter((id) => freezeReason(epochs.get(id)?.placementPolicy ?? null) !== null)
  const unfreeze = toAction({
    text: `The placement of ${agree(frozen.length, 'partition', 'partitions')} ${list(firstOf(frozen, maxListed))} is frozen, so Restate adds no replicas. Unfreeze it:`,
    command: restatectl('partitions', 'placement', 'unfreeze', ...frozen),
  })
  const idle = configuration.nodes.filter(
    (node) => node.roles.includes('worker') && (isLeaving(node) || node.workerState === 'disabled'),
  )
  const activate = idle.map(({ id, workerState }) =>
    toAction({
      text: `${nameOf(id)} has the worker state ${workerState}. Unless you are removing it, let it run partitions again:`,
      command: restatectl('nodes', 'set-worker-state', '--node', nodeKey(id), '--worker-state', 'active'),
    }),
  )
  return frozen.length > 0 ? [unfreeze] : activate
}
