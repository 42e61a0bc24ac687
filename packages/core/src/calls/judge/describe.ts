import { facts } from '../../facts/facts.ts'
import type { CallError, CallGroup, CallPosition, FailingCalls } from '../../model/index.ts'
import { type Snapshot, valueOf } from '../../snapshot/snapshot.ts'
import { elapsed } from '../../words/quantities.ts'
import { handlerKey } from '../handler-key.ts'
import { freshSeconds } from './thresholds.ts'
import { positionOf, positionText } from '../positions.ts'
import { mostlyHang } from './delays.ts'
import type { CallVerdict } from './judge.ts'
import { countOf, isOpen } from './series.ts'

/** The error of these calls, or sentences that say what they wait for. The error of a call that holds their key comes first. */
export const describeCalls = (
  groups: readonly CallGroup[],
  { lateSeconds, trouble, doubt }: CallVerdict,
  snapshot: Snapshot,
): string => {
  const isDelay = trouble === undefined ? doubt?.because === 'new-delay' : trouble.result === 'late'
  const { error } = groups.findLast((group) => group.error !== undefined && (isOpen(group) || !isDelay)) ?? {}
  if (error !== undefined) return errorWords(error)
  const [open, awaited] = [typical(groups.filter(isOpen)), typical(awaitedBy(groups, snapshot))]
  const slow = mostlyHang(groups) ? undefined : groups.findLast((group) => !isOpen(group))
  const isNamed = open?.lock !== undefined || open?.limit !== undefined || open?.position?.kind === 'step'
  const holder = open && findHolder(open, snapshot)
  return [
    holder && describeHolderError(holder),
    slow === undefined ? open && describeWaitingHolder(open) : undefined,
    slow &&
      `Calls take ${durationText(slow.seconds * 1_000)}, and are late after ${durationText(lateSeconds * 1_000)}`,
    awaited && `Calls wait for calls to ${handlerKey(awaited)}, which ${doing(awaited, snapshot)}`,
    awaited === undefined && (slow === undefined || isNamed)
      ? open &&
        (slow === undefined && open.position?.holder
          ? 'Later calls wait for that key'
          : `Calls ${doing(open, snapshot)}`)
      : undefined,
  ]
    .filter((sentence) => sentence !== undefined)
    .join('. ')
}

const errorWords = ({ code, reason, step }: Omit<CallError, 'status' | 'kind'>): string =>
  (code === undefined ? '' : `${code}, `) +
  (step === undefined ? reason : `${reason.replace(/[\s.:]+$/, '')}, in the step ${JSON.stringify(step)}`)

const describeWaitingHolder = ({ service, position }: CallGroup): string | undefined => {
  const { holder, awaitedCall, name } = position ?? {}
  if (holder === undefined) return undefined
  const key = name === undefined ? 'a key' : `the key ${JSON.stringify(name)}`
  return `The call ${awaitedCall} of ${service}/${holder.handler} holds ${key}, and ${positionText(holder, service, 1)}`
}

/** For calls that wait for a key: the failing calls that most of them wait for. */
const findHolder = ({ service, state }: CallGroup, snapshot: Snapshot): FailingCalls | undefined =>
  (state.startsWith('behind') ? (valueOf(snapshot, facts.failingCalls) ?? []) : [])
    .filter((calls) => calls.service === service && calls.queued > 0)
    .sort((a, b) => b.queued - a.queued)[0]

const describeHolderError = (holder: FailingCalls): string | undefined => {
  const { code, reason, step } = holder
  if (reason === null) return undefined
  const error = errorWords({ code: code ?? undefined, reason, step }).replace(/[\s.:]+$/, '')
  return `Error of ${handlerKey(holder)}: ${error}`
}

/** Why the call that holds the key of these calls does not go on. Undefined if the snapshot does not show it. */
const describeHolderState = (group: CallGroup, snapshot: Snapshot): string | undefined => {
  const holder = findHolder(group, snapshot)
  if (holder !== undefined) return holder.status === 'paused' ? 'is paused' : 'is being retried'
  const groups = valueOf(snapshot, facts.outcomes)?.groups ?? []
  const isUnstarted = groups.some(({ service, state }) => service === group.service && state === 'unstarted')
  return isUnstarted ? 'has not started' : undefined
}

/** If most of these calls wait: the open calls that their service has made since, and that have not just begun. */
export const awaitedBy = (groups: readonly CallGroup[], snapshot: Snapshot): readonly CallGroup[] => {
  const parent = typical(groups.filter(isOpen))
  // Not every SDK reports a wait.
  if (parent === undefined || parent.deployment === null || !['waiting', 'running'].includes(parent.state))
    return []
  const { kind = 'call', name } = parent.position ?? {}
  if (kind !== 'call') return []
  const oldest = Math.max(...groups.map(({ started }) => started[0]))
  return (valueOf(snapshot, facts.outcomes)?.groups ?? []).filter(
    (group) =>
      isOpen(group) &&
      group.caller === parent.service &&
      handlerKey(group) !== handlerKey(parent) &&
      // Redaction turns the name into a single token.
      (name?.includes('/') !== true || handlerKey(group) === name) &&
      group.seconds >= freshSeconds &&
      group.started[1] <= oldest,
  )
}

/** Where most of the open calls among these are. */
export const mainPosition = (groups: readonly CallGroup[]): CallPosition | undefined => {
  const group = typical(groups.filter(isOpen))
  return group && positionOf(group)
}

/** `45 ms`, `1.2 s`, `3 min`. */
export const durationText = (ms: number): string =>
  ms < 999.5 ? `${Math.round(ms)} ms` : ms < 10_000 ? `${Math.round(ms / 100) / 10} s` : elapsed(ms)

/** The largest group with the most frequent state and, as far as it is known, the most frequent position. */
const typical = (groups: readonly CallGroup[]): CallGroup | undefined => {
  const alike = mostFrequent(groups, ({ state }) => state)
  const located = alike.filter(({ position }) => position !== undefined)
  // The holders of only a few keys are looked up.
  const held = located.filter(({ position }) => position?.holder !== undefined)
  return mostFrequent(
    [held, located].find(({ length }) => length > 0) ?? alike,
    ({ position }) => `${position?.kind} ${position?.name}`,
  ).toSorted((a, b) => b.count - a.count)[0]
}

const mostFrequent = (
  groups: readonly CallGroup[],
  keyOf: (group: CallGroup) => string,
): readonly CallGroup[] =>
  [...Map.groupBy(groups, keyOf).values()].sort((a, b) => countOf(b) - countOf(a))[0] ?? []

const doing = (group: CallGroup, snapshot: Snapshot): string => {
  const { state, service } = group
  const position = positionOf(group)
  if (state === 'retrying') return 'keep failing'
  if (position === undefined && state === 'waiting') return 'wait for a timer, a signal or another call'
  if (position?.kind === 'queue') return 'were accepted, but Restate does not start them'
  const text = positionText(position ?? { kind: 'code' }, service)
  const isHeld = state === 'behind-failure' && position?.kind === 'key'
  const holder = isHeld ? describeHolderState(group, snapshot) : undefined
  return holder === undefined ? text : `${text}, and the call that holds it ${holder}`
}
