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

const checkPossibleStore =
  'If `worker.snapshots.destination` is set, check that the snapshot repository answers. A replica without local data waits for it.'

const readLog: ActionText = {
  text: 'The restate-server log of {replicas} shows why the {replicas|replica does|replicas do} not start.',
  tasks: ['read-log'],
  on: '{replicas}',
}

/**
 * What to do about replicas that do not start, from the settings of their nodes (undefined if unknown). A replica needs its disk, and the
 * snapshot repository only if there is one. Both are guesses, so they come after the log.
 */
export const stepsToStart = (settings: readonly (NodeSettings | undefined)[]): readonly ActionText[] => {
  const destinations = settings.map((own) => own?.['worker.snapshots.destination'])
  if (destinations.some((destination) => typeof destination === 'string'))
    return [readLog, checkStore, checkDisk]
  return destinations.includes(undefined) ? [readLog, checkDisk, checkPossibleStore] : [readLog, checkDisk]
}
