/**
 * What each command of `restatectl` does to a cluster.
 * @packageDocumentation
 */

import { type ActionText, commandOf, draftOf } from './action.ts'

/** What a subcommand changes. */
export interface CommandEffect {
  readonly changes: 'nothing' | 'replication' | 'placement' | 'membership' | 'logs' | 'metadata' | 'files'
  /** How the metadata keys begin whose values it builds on. It fails on a damaged value, or prevents its repair. */
  readonly buildsOn?: 'bifrost_config' | 'pp_epoch_'
}

const reads: CommandEffect = { changes: 'nothing' }

/** The first row that fits a command applies. */
const restatectlEffects: Readonly<Record<string, CommandEffect>> = {
  completions: reads,
  'config get': reads,
  'config set': { changes: 'replication' },
  'logs describe': reads,
  'logs find-tail': reads,
  'logs generate-metadata': reads,
  'logs list': reads,
  // It chooses log servers, also among those that are down.
  'logs reconfigure': { changes: 'placement', buildsOn: 'bifrost_config' },
  'logs seal': { changes: 'logs', buildsOn: 'bifrost_config' },
  'logs trim': { changes: 'logs', buildsOn: 'bifrost_config' },
  'metadata get': reads,
  'metadata migrate': { changes: 'metadata' },
  'metadata patch': { changes: 'metadata' },
  'metadata put': { changes: 'metadata' },
  'metadata-server add-node': { changes: 'membership' },
  'metadata-server list-servers': reads,
  'metadata-server remove-node': { changes: 'membership' },
  'nodes list': reads,
  'nodes remove': { changes: 'membership' },
  'nodes set-storage-state': { changes: 'placement' },
  'nodes set-worker-state': { changes: 'placement' },
  'partitions generate-metadata': reads,
  'partitions leadership show': reads,
  // These policies only choose among the existing replicas.
  'partitions leadership': { changes: 'metadata', buildsOn: 'pp_epoch_' },
  'partitions list': reads,
  // It keeps the replicas where they are.
  'partitions placement freeze': { changes: 'metadata', buildsOn: 'pp_epoch_' },
  'partitions placement show': reads,
  'partitions placement': { changes: 'placement', buildsOn: 'pp_epoch_' },
  provision: { changes: 'metadata' },
  'replicated-loglet': reads,
  'snapshots --trim-log': { changes: 'logs', buildsOn: 'bifrost_config' },
  snapshots: { changes: 'files' },
  sql: reads,
  status: reads,
  'storage compact': { changes: 'files' },
}

const rows = Object.entries(restatectlEffects).map(([name, effect]) => ({ words: name.split(' '), effect }))

/** What the `restatectl` command of a step does; undefined if it has none, or one that is not listed. */
export const findEffect = (step: ActionText): CommandEffect | undefined => {
  const args = listRestatectlArguments(step)
  // Flags for the connection can come first.
  const group = args.find((arg) => rows.some(({ words }) => words[0] === arg))
  return rows.find(({ words }) => words[0] === group && words.every((word) => args.includes(word)))?.effect
}

/** Whether a step changes a cluster with `restatectl`. */
export const isWrite = (step: ActionText): boolean => (findEffect(step) ?? reads).changes !== 'nothing'

/** The words after `restatectl`, also in a script, or in a command that a custom check gives as a string. */
export const listRestatectlArguments = (step: ActionText): readonly string[] => {
  const command = commandOf(draftOf(step)) ?? ''
  if (typeof command === 'object' && command.program === 'restatectl') return command.args
  const words = (typeof command === 'string' ? command : command.args.join(' ')).split(/\s+/)
  return words.includes('restatectl') ? words.slice(words.indexOf('restatectl') + 1) : []
}
