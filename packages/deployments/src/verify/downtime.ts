/** Starting is not failing: until a deployment has answered for the first time, refused connections and delays are its downtime. */
import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  changedAgo,
  collectedAt,
  countOf,
  freshSeconds,
  handlerKey,
  type HandlerVerdict,
  isOpen,
  ofCluster,
  startedAgo,
  withFacts,
} from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import { hasFixedAddress, isUnregistered, type ServiceRelease } from './release.ts'
import { registeredSecondsOf } from './rollout.ts'
import type { Downtime } from './verify-report.ts'

/** The time since the overlap, and whether the run has a smoke test. */
interface Watch {
  readonly aloneSeconds: number
  readonly smoke?: object | undefined
}

/** A downtime, and the snapshot as it would be without it. */
interface Start {
  readonly downtime: Downtime
  readonly snapshot: Snapshot
}

/** Undefined if no call has waited for the start of the deployment. `verdicts` are those on the whole snapshot. */
export const findDowntime = (
  snapshot: Snapshot,
  release: ServiceRelease,
  verdicts: readonly HandlerVerdict[],
  watch: Watch,
): Start | undefined => {
  const outcomes = valueOf(snapshot, facts.outcomes)
  const [{ releaseSeconds = 0 } = {}] = verdicts
  const { id, services } = release.deployment
  const own = (outcomes?.groups ?? []).filter(
    (group) =>
      services.includes(group.service) &&
      (group.deployment ?? id) === id &&
      group.resumed === undefined &&
      (isUnreached(group) || changedAgo(group).newest <= releaseSeconds),
  )
  const limits = new Map(verdicts.map((one) => [handlerKey(one), one.lateSeconds]))
  const isLate = (group: CallGroup): boolean =>
    group.seconds - (group.timerSeconds ?? 0) >= (limits.get(handlerKey(group)) ?? Infinity)
  const usualWaits = new Set(verdicts.flatMap((one) => [...one.usualWaits]))
  // A restart interrupts a wait for a signal, but does not explain one that is usual, or was late before.
  const waitsAnyway = (group: CallGroup): boolean =>
    usualWaits.has(group) ||
    (group.position?.kind === 'signal' && isLate({ ...group, seconds: group.seconds - waitedAgo(group) }))
  const isDelayed = (group: CallGroup): boolean =>
    isLate(group) &&
    !waitsAnyway(group) &&
    (!isOpen(group) ||
      (wasRetried(group) && group.error === undefined) ||
      (group.state === 'running' && group.deployment === null))
  const isFixed = hasFixedAddress(release, verdicts)
  // At a new address, older calls have waited for other code.
  const delayed = own.filter(
    (group) => (isUnreached(group) || isDelayed(group)) && (isFixed || waitedAgo(group) <= releaseSeconds),
  )
  if (outcomes === undefined || delayed.length === 0) return undefined

  const fromSeconds = Math.max(...delayed.map(waitedAgo))
  const answers = own.filter(hasAnswer)
  // If nothing shows when the old code stopped, refused connections do.
  const unknownSeconds = delayed.some(wasRetried) ? 0 : releaseSeconds
  const newCodeSeconds = isFixed ? (newCodeAge(snapshot, release, watch) ?? unknownSeconds) : releaseSeconds
  const hasAnsweredBefore = answers.some(
    (group) => startedAgo(group).oldest <= newCodeSeconds && changedAgo(group).oldest > fromSeconds,
  )
  if (hasAnsweredBefore) return undefined
  // Old code can finish its calls while it refuses new ones.
  const later = answers.filter((group) => startedAgo(group).newest <= fromSeconds || wasRetried(group))
  const ends = later.flatMap(({ changed }) => changed).filter((age) => age <= fromSeconds)
  const upSeconds = Math.max(0, ...ends)
  const waited = delayed.filter((group) => waitedAgo(group) >= upSeconds)
  // Calls can have failed for another reason before the rollout. The endpoint was up for as long as it completed new calls.
  const completed = (outcomes.groups ?? []).filter(
    (group) => group.deployment === id && !isOpen(group) && changedAgo(group).newest > upSeconds,
  )
  const rolloutSeconds = release.since === undefined ? Infinity : releaseSeconds
  const downSeconds = Math.min(
    fromSeconds,
    rolloutSeconds,
    ...completed.map((group) => startedAgo(group).newest),
  )
  const downtime = {
    durationMs: Math.round(1_000 * Math.max(0, downSeconds - upSeconds)),
    hasEnded: ends.length > 0,
    calls: countOf(waited),
    retried: countOf(waited.filter(wasRetried)),
    open: countOf(waited.filter(isOpen)),
  }
  if (!downtime.hasEnded) return { downtime, snapshot }

  // A call holds its key until its next attempt, so the queue behind it outlasts the downtime.
  const retried = waited.filter(wasRetried)
  const freeSeconds = retried.some(isOpen) ? 0 : changedAgo(...retried).newest
  const objects = valueOf(snapshot, facts.services)?.filter(({ kind }) => kind === 'virtual-object') ?? []
  const wasQueued = (group: CallGroup): boolean =>
    objects.some(({ name }) => name === group.service) &&
    startedAgo(group).oldest >= freeSeconds &&
    (isOpen(group) ? group.state.startsWith('behind') && freeSeconds === 0 : isLate(group))
  // The start does not explain a delay that goes on after it.
  const isExplained = (group: CallGroup): boolean =>
    retried.includes(group) ||
    (!isOpen(group) && !isLate({ ...group, seconds: upSeconds - changedAgo(group).oldest }))
  const excused = new Set([...waited.filter(isExplained), ...own.filter(wasQueued)])
  if (excused.size === 0) return undefined
  const usual = new Map(verdicts.map((one) => [handlerKey(one), one.baseline.p90Seconds]))
  const groups = (outcomes.groups ?? []).flatMap((group): CallGroup | [] => {
    if (!excused.has(group)) return group
    if (isInterruptedWait(group, verdicts)) return { ...group, state: 'waiting', error: undefined }
    if (isOpen(group)) return []
    // Dated by their end, these calls cannot pass a release before the calls that followed them have a result.
    const started = watch.smoke === undefined ? group.changed : group.started
    return { ...group, started, seconds: usual.get(handlerKey(group)) ?? 0, erredSeconds: undefined }
  })
  const fact = collectedAt({ ...outcomes, groups }, snapshot.endedAt)
  return { downtime, snapshot: withFacts(snapshot, ofCluster(facts.outcomes, fact)) }
}

/** Whether the last attempts of these calls found no endpoint, or a proxy without one. */
const isUnreached = ({ state, error }: CallGroup): boolean => state === 'retrying' && error?.code === 'RT0010'

/** Restate hides the position of a call that it cannot reach. Without the calls that waited before the restart, a usual wait would look new. */
const isInterruptedWait = (group: CallGroup, verdicts: readonly HandlerVerdict[]): boolean => {
  const own = verdicts.find((one) => handlerKey(one) === handlerKey(group))
  if (!isUnreached(group) || own === undefined || own.usualWaits.size === 0) return false
  return group.seconds - waitedAgo(group) >= (own.lateSeconds < Infinity ? own.lateSeconds : freshSeconds)
}

/** A call is pinned by the first message of its service. */
const hasAnswer = (group: CallGroup): boolean =>
  !isOpen(group) ||
  (group.error === undefined ? group.deployment !== null && !isQueued(group) : group.error.code !== 'RT0010')

const wasRetried = ({ erredSeconds }: CallGroup): boolean => erredSeconds !== undefined

const isQueued = ({ state }: CallGroup): boolean => state.startsWith('behind') || state === 'unstarted'

/** Since when these calls have waited. Calls that poll have had errors before the one that they have now. */
const waitedAgo = (group: CallGroup): number =>
  isUnreached(group) ? changedAgo(group).oldest : (group.erredSeconds ?? startedAgo(group).oldest)

/** For how long only new code is known to have answered at a fixed address. */
const newCodeAge = (
  snapshot: Snapshot,
  release: ServiceRelease,
  { aloneSeconds }: Watch,
): number | undefined => {
  if (aloneSeconds < Infinity) return aloneSeconds
  return isUnregistered(release) ? undefined : registeredSecondsOf(snapshot, release)
}
