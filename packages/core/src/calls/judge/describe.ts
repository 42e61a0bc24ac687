import { facts } from '../../facts/facts.ts'
import type { CallGroup } from '../../model/index.ts'
import { type Snapshot, valueOf } from '../../snapshot/snapshot.ts'
import { elapsed } from '../../words/quantities.ts'
import { handlerKey } from '../handler-key.ts'
import { freshSeconds } from './thresholds.ts'
import type { CallVerdict } from './judge.ts'
import { countOf, isOpen } from './series.ts'

/** The error of these calls, or a sentence that says what they wait for. */
export const describeCalls = (
  groups: readonly CallGroup[],
  { lateSeconds, trouble, doubt }: CallVerdict,
  snapshot: Snapshot,
): string => {
  const isDelay = trouble === undefined ? doubt?.because === 'new-delay' : trouble.result === 'late'
  const { error } = groups.findLast((group) => group.error !== undefined && (isOpen(group) || !isDelay)) ?? {}
  if (error !== undefined) return error.code === undefined ? error.reason : `${error.code}, ${error.reason}`
  const [open, awaited] = [typical(groups.filter(isOpen)), typical(awaitedBy(groups, snapshot))]
  const slow = groups.findLast((group) => !isOpen(group))
  const isQueued = open?.lock !== undefined || open?.limit !== undefined
  return [
    slow &&
      `Calls take ${durationText(slow.seconds * 1_000)}, and are late after ${durationText(lateSeconds * 1_000)}`,
    awaited && `Calls wait for calls to ${handlerKey(awaited)}, which ${doing(awaited)}`,
    awaited === undefined && (slow === undefined || isQueued) ? open && `Calls ${doing(open)}` : undefined,
  ]
    .filter((sentence) => sentence !== undefined)
    .join('. ')
}

/** If most of these calls wait: the open calls that their service has made since, and that have not just begun. */
export const awaitedBy = (groups: readonly CallGroup[], snapshot: Snapshot): readonly CallGroup[] => {
  const parent = typical(groups.filter(isOpen))
  // Not every SDK reports a wait.
  if (parent === undefined || parent.deployment === null || !['waiting', 'running'].includes(parent.state))
    return []
  const oldest = Math.max(...groups.map(({ started }) => started[0]))
  return (valueOf(snapshot, facts.outcomes)?.groups ?? []).filter(
    (group) =>
      group.caller === parent.service &&
      handlerKey(group) !== handlerKey(parent) &&
      group.seconds >= freshSeconds &&
      group.started[1] <= oldest,
  )
}

/** `45 ms`, `1.2 s`, `3 min`. */
export const durationText = (ms: number): string =>
  ms < 999.5 ? `${Math.round(ms)} ms` : ms < 10_000 ? `${Math.round(ms / 100) / 10} s` : elapsed(ms)

/** The largest group with the most frequent state. */
const typical = (groups: readonly CallGroup[]): CallGroup | undefined =>
  [...Map.groupBy(groups, ({ state }) => state).values()]
    .sort((a, b) => countOf(b) - countOf(a))[0]
    ?.sort((a, b) => b.count - a.count)[0]

const doing = ({ state, service, lock, limit }: CallGroup): string => {
  const key = lock === undefined ? `a key of ${service}` : `the key ${JSON.stringify(lock)} of ${service}`
  return {
    succeeded: 'have ended',
    failed: 'have ended',
    retrying: 'keep failing',
    paused: 'are paused',
    running: 'have reached the service, but it sends neither a step nor a result',
    'in-step': 'are in a step that does not end',
    waiting: 'wait for a timer, a signal or another call',
    'behind-call': `wait for ${key}`,
    'behind-failure': `wait for ${key}, and the call that holds it is retried, paused or not started`,
    unstarted:
      limit === undefined ? 'were accepted, but Restate does not start them' : `wait for the limit ${limit}`,
  }[state]
}
