import { type ActionText, restatectl } from '@restate-preflight/core'
import type { NodeSettings } from '@restate-preflight/core/model'

const checkDisk: ActionText = {
  text: 'A possible cause is that the disk of {replicas} is full or failing. If so, restart {replicas} once it works and has free space.',
  tasks: ['inspect', 'restart'],
  on: '{replicas}',
}

const checkStore: ActionText = {
  text: 'A possible cause is that the snapshot repository does not answer {replicas}, or refuses the credentials. A replica without local data waits for it. To show its address:',
  command: restatectl(
    'sql',
    "select plain_node_id, value from config where key = 'worker.snapshots.destination'",
  ),
}

const checkPrefix: ActionText = {
  text: 'If the log says that a snapshot has another cluster name or fingerprint, an earlier cluster has used the same destination. Set `worker.snapshots.destination` to an empty prefix on all workers, and restart them.',
  tasks: ['configure'],
}

const checkPossibleStore =
  'If `worker.snapshots.destination` is set, check that the snapshot repository answers. A replica without local data waits for it.'

const readLog: ActionText = {
  text: 'The restate-server log of {replicas} shows why the {replicas|replica does|replicas do} not start.',
  tasks: ['read-log'],
  on: '{replicas}',
}

/**
 * What to do about replicas that do not start, from the settings of their nodes (undefined if unknown). A replica needs its disk, and the
 * snapshot repository only if there is one. These are guesses, so they come after the log.
 */
export const stepsToStart = (settings: readonly (NodeSettings | undefined)[]): readonly ActionText[] => {
  const destinations = settings.map((own) => own?.['worker.snapshots.destination'])
  if (destinations.some((destination) => typeof destination === 'string'))
    return [readLog, checkStore, checkPrefix, checkDisk]
  return destinations.includes(undefined)
    ? [readLog, checkDisk, checkPossibleStore, checkPrefix]
    : [readLog, checkDisk]
}
