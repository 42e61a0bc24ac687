/**
 * A trim skips `worker.trim-delay-interval`. A replica that reads another snapshot destination then finds neither the partition snapshot nor the records.
 * @packageDocumentation
 */

import { compareDestinations, type SnapshotDestinations } from '../cluster/snapshot-destinations.ts'
import { facts } from '../facts/facts.ts'
import { type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import { formatDuration } from '../words/quantities.ts'
import { type ActionDraft, type ActionText, commandOf, draftOf } from '../steps/action.ts'
import { isTrimFlag, isWrite, listRestatectlCalls } from './command-effects.ts'
import { preflight } from '../steps/command.ts'

/** The steps without commands that trim at once, unless the worker nodes that stay have one snapshot destination. */
export const delayTrims = (
  steps: readonly ActionText[],
  snapshot: Snapshot,
  leaving: ReadonlySet<number>,
): readonly ActionText[] => {
  const first = steps.findIndex(trimsAtOnce)
  if (first < 0) return steps
  const nodes = valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []
  const staying = nodes.filter(({ id }) => !leaving.has(id))
  const destinations = compareDestinations(staying, valuesOf(snapshot, facts.settings))
  if (destinations.kind === 'same') return steps
  if (destinations.kind !== 'by-region' && destinations.kind !== 'unknown')
    return [
      ...steps.slice(0, first),
      alignDestinations,
      ...steps.slice(first).filter((step) => !isWrite(step)),
    ]
  return steps.flatMap((step) => (trimsAtOnce(step) ? leaveTrimToRestate(step, destinations) : step))
}

/** Whether a step deletes records of a log. A trim up to 0 only drops segments that are empty. */
export const trimsAtOnce = (step: ActionText): boolean =>
  listRestatectlCalls(step).some((args) => {
    if (args.includes('snapshots')) return args.some(isTrimFlag)
    return args.includes('logs') && args.includes('trim') && args[args.indexOf('--trim-point') + 1] !== '0'
  })

const leaveTrimToRestate = (step: ActionText, destinations: SnapshotDestinations): readonly ActionText[] => {
  const delay =
    destinations.kind === 'by-region'
      ? `Wait ${formatDuration(destinations.trimDelayMs)} (\`worker.trim-delay-interval\`) until Restate trims the logs. Do not trim earlier, because each snapshot must first be copied to the buckets of the other regions.`
      : 'Wait for `worker.trim-delay-interval` until Restate trims the logs. Do not trim earlier, unless all regions have the same snapshot destination.'
  // A new replica set forgets what its members have flushed, and learns it at the next flush (`partitions/state.rs` in 1.8.1).
  const wait = `${delay} Restate may not trim the log of an idle partition until it gets a call.`
  const draft = draftOf(step)
  const command = commandOf(draft)
  if (typeof command !== 'object' || !command.args.some(isTrimFlag)) return [wait]
  return [{ ...draft, command: { ...command, args: command.args.filter((arg) => !isTrimFlag(arg)) } }, wait]
}

const alignDestinations: ActionDraft = {
  text: 'Do not trim logs yet, because the workers have different snapshot destinations, and some would not find the snapshots. Solve that first:',
  command: preflight('explain', 'consistency/settings-agree'),
}
