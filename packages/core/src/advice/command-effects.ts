/**
 * What each command of `restatectl` does to a cluster.
 * @packageDocumentation
 */

import { type ActionText, commandOf, draftOf } from '../steps/action.ts'
import type { Command } from '../steps/command.ts'

/** What a subcommand changes. */
export interface CommandEffect {
  /** A command that is `unknown` may change any of the others. */
  readonly changes:
    'nothing' | 'replication' | 'placement' | 'membership' | 'logs' | 'metadata' | 'files' | 'unknown'
  /** How the metadata keys begin whose values it builds on. It fails on a damaged value, or prevents its repair. */
  readonly buildsOn?: 'bifrost_config' | 'pp_epoch_' | ''
}

const reads: CommandEffect = { changes: 'nothing' }
const unknown: CommandEffect = { changes: 'unknown', buildsOn: '' }
const trims: CommandEffect = { changes: 'logs', buildsOn: 'bifrost_config' }

/** The first row that a command begins with applies. Aliases are only listed if they read, or are usual. */
const restatectlEffects: Readonly<Record<string, CommandEffect>> = {
  completions: reads,
  'config get': reads,
  'config set': { changes: 'replication' },
  'logs describe': reads,
  'logs find-tail': reads,
  'logs generate-metadata': reads,
  'logs list': reads,
  'logs ls': reads,
  // It chooses log servers, also among those that are down.
  'logs reconfigure': { changes: 'placement', buildsOn: 'bifrost_config' },
  'logs seal': { changes: 'logs', buildsOn: 'bifrost_config' },
  'logs trim': trims,
  'metadata get': reads,
  'metadata migrate': { changes: 'metadata' },
  'metadata patch': { changes: 'metadata' },
  'metadata put': { changes: 'metadata' },
  'metadata-server add-node': { changes: 'membership' },
  'metadata-server list-servers': reads,
  'metadata-server ls': reads,
  'metadata-server remove-node': { changes: 'membership' },
  'nodes list': reads,
  'nodes ls': reads,
  'nodes remove': { changes: 'membership' },
  'nodes set-storage-state': { changes: 'placement' },
  'nodes set-worker-state': { changes: 'placement' },
  'partitions generate-metadata': reads,
  'partitions leadership show': reads,
  // These policies only choose among the existing replicas.
  'partitions leadership': { changes: 'metadata', buildsOn: 'pp_epoch_' },
  'partitions list': reads,
  'partitions ls': reads,
  // It keeps the replicas where they are.
  'partitions placement freeze': { changes: 'metadata', buildsOn: 'pp_epoch_' },
  'partitions placement show': reads,
  'partitions placement': { changes: 'placement', buildsOn: 'pp_epoch_' },
  provision: { changes: 'metadata' },
  'replicated-loglet digest': reads,
  'replicated-loglet info': reads,
  'replicated-loglet list-servers': reads,
  'snapshots create': { changes: 'files' },
  'snapshots create-snapshot': { changes: 'files' },
  sql: reads,
  status: reads,
  'storage compact': { changes: 'files' },
}

const rows = Object.entries(restatectlEffects).map(([name, effect]) => ({ words: name.split(' '), effect }))

/** What the `restatectl` commands of a step do, also in a script or a pipeline. */
export const listEffects = (step: ActionText): readonly CommandEffect[] =>
  listRestatectlCalls(step).map(findEffect)

/** Whether a step changes a cluster with `restatectl`. */
export const isWrite = (step: ActionText): boolean =>
  listEffects(step).some(({ changes }) => changes !== 'nothing')

/** The arguments of each `restatectl` command of a step. A custom check can give its command as a string. */
export const listRestatectlCalls = (step: ActionText): readonly (readonly string[])[] =>
  findCalls(commandOf(draftOf(step)) ?? '')

/** Whether an argument of `snapshots create` also trims the log. */
export const isTrimFlag = (arg: string): boolean => /^(?:--trim-log|-[vqy]*t)/.test(arg)

const findCalls = (command: Command | string): readonly (readonly string[])[] => {
  if (typeof command === 'string') return findCallsInScript(command)
  const { program, args, input = '' } = command
  const own = program === 'restatectl' ? [args] : findCallsInScript([program, ...args].join(' '))
  return [...findCalls(input), ...own]
}

/** Separators inside of quotes count too, because quoted text can be a script for `sh` or `ssh`. */
const findCallsInScript = (script: string): readonly (readonly string[])[] => {
  const calls: string[][] = []
  for (const part of script.replaceAll('\\\n', ' ').split(/[;&|()`\n]/)) {
    let call: string[] = []
    for (const word of part.match(/[^\s"']+/g) ?? []) {
      if (/(?:^|\/)restatectl\b[^/]*$/.test(word)) {
        call = []
        calls.push(call)
      } else call.push(word)
    }
  }
  return calls
}

const findEffect = (args: readonly string[]): CommandEffect => {
  const [group, ...rest] = listOperands(args)
  if (group === undefined || group === 'help' || args.includes('--help')) return reads
  const given = [group === 'ms' ? 'metadata-server' : group, ...rest]
  const row = rows.find(({ words }) => words.every((word, index) => given[index] === word))
  if (row === undefined) return unknown
  return group === 'snapshots' && args.some(isTrimFlag) ? trims : row.effect
}

/** The flags that can come before a subcommand, and are followed by their value. */
const flagWithValue =
  /^(?:-[sS]|--(?:server|(?:single-)?address|\w+-timeout|tls-\w+|table-style|time-format))$/

const listOperands = (args: readonly string[]): readonly string[] =>
  args.filter((arg, index) => !/^(?:-|\d?>)/.test(arg) && !flagWithValue.test(args[index - 1] ?? ''))
