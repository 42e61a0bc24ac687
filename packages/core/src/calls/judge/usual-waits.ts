/**
 * Some calls of a handler wait for a person. Until the first answers arrive, no ended call shows that such waits are usual. Only the open
 * calls of the previous revision do.
 * @packageDocumentation
 */

import type { CallGroup } from '../../model/index.ts'
import { startedAgo } from './ages.ts'
import type { HandlerCalls } from './evidence.ts'
import { type CallVerdict, judgeCalls } from './judge.ts'
import { countOf, countOlder, hasSucceeded, isOpen } from './series.ts'
import { hasRisen, type Share } from './shares.ts'
import { thresholds } from './thresholds.ts'

/** Late calls that wait for one promise or signal, whose share the release has not clearly raised. */
export interface UsualWait {
  /** Empty for awakeables, which have no names. */
  readonly name: string
  readonly groups: readonly CallGroup[]
  /** The calls that are old enough to be late, and those of them that wait, before and since the release. */
  readonly before: Share
  readonly after: Share
}

type Judged = HandlerCalls & CallVerdict

/** The waits that the previous revision has too. */
export const findUsualWaits = (judged: Judged): readonly UsualWait[] => {
  const { groups, releaseSeconds, lateSeconds } = judged
  const found: UsualWait[] = []
  for (const [name, waiting] of groupBySignal(judged)) {
    const before = measureBefore(waiting, judged)
    if (before === undefined) continue
    const failed = countOf(waiting.filter((group) => !isEarlier(group, releaseSeconds)))
    const own = groups.filter((group) => !isEarlier(group, releaseSeconds))
    const after = { calls: Math.max(failed, countOlder(own, 'started', lateSeconds)), failed }
    if (!hasRisen(before, after, thresholds.clearChance)) found.push({ name, groups: waiting, before, after })
  }
  return found
}

/** The verdict if these waits count as good calls. A share that may have risen stays a doubt. */
export const excuseWaits = (judged: Judged, waits: readonly UsualWait[]): Judged => {
  if (waits.length === 0 || (judged.trouble ?? judged.doubt) === undefined) return judged
  const waiting = new Set(waits.flatMap((wait) => wait.groups))
  const groups = judged.groups.filter((group) => !waiting.has(group))
  // A restart or a suspension changes an earlier call, but that says nothing about the release.
  const excused = [...waiting].map((group) => ({ ...group, changed: group.started, erredSeconds: undefined }))
  const calls = { ...judged, groups: [...groups, ...excused], excused }
  const verdict = { ...calls, ...judgeCalls(calls) }
  // Without the earlier waits in the baseline, a release that answers them slowly would seem to do worse.
  if (verdict.trouble !== undefined) return judged.trouble === undefined ? judged : verdict
  const rising = waits.filter(({ before, after }) => hasRisen(before, after, thresholds.doubtfulChance))
  if (verdict.doubt !== undefined || rising.length === 0) return verdict
  const doubted = rising
    .flatMap((wait) => wait.groups)
    .filter((one) => !isEarlier(one, judged.releaseSeconds))
  const doubt = { rule: 'may-rise', because: 'unsettled', groups: doubted } as const
  return { ...judged, rule: doubt.rule, trouble: undefined, doubt }
}

/** For callers, such waits can be an outage all the same. But it has not begun with the release. */
export const clearBlame = (judged: Judged, waits: readonly UsualWait[]): Judged => {
  const { trouble } = judged
  if (trouble?.beganWithRelease !== true) return judged
  const left = excuseWaits(judged, waits).trouble
  return left === undefined ? { ...judged, trouble: { ...trouble, beganWithRelease: false } } : judged
}

const isEarlier = (group: CallGroup, releaseSeconds: number): boolean =>
  startedAgo(group).oldest > releaseSeconds

/** The late calls by the signal that they wait for. A read locates only some groups, so the others count as the same if all of those agree. */
const groupBySignal = ({ groups, results }: Judged): ReadonlyMap<string, readonly CallGroup[]> => {
  const late = groups.filter(
    (group) =>
      results.get(group) === 'late' &&
      group.error === undefined &&
      (group.state === 'waiting' || group.state === 'running'),
  )
  const located = late.filter(({ position }) => position !== undefined)
  const waiting = located.filter(({ position }) => position?.kind === 'signal')
  const bySignal = Map.groupBy(waiting, ({ position }) => position?.name ?? '')
  const [only] = bySignal.keys()
  if (only === undefined || bySignal.size > 1 || waiting.length < located.length) return bySignal
  return new Map([[only, late]])
}

/** The share of the previous revision's calls that wait; undefined unless they were a steady minority until the release. */
const measureBefore = (waiting: readonly CallGroup[], judged: Judged): Share | undefined => {
  // The release may have lost the signals of the calls that were not late yet.
  const untilSeconds = judged.releaseSeconds + judged.lateSeconds
  const previous = selectPreviousCalls(judged)
  const earlier = previous.filter((group) => waiting.includes(group))
  const calls = countOlder(previous, 'started', untilSeconds)
  const failed = countOlder(earlier, 'started', untilSeconds)
  if (failed < thresholds.outageCalls || 2 * failed > calls) return undefined
  const untilLast = countOlder(previous, 'started', Math.max(startedAgo(...earlier).newest, untilSeconds))
  const sinceLast = { calls: calls - untilLast, failed: 0 }
  const hasEnded = hasRisen(sinceLast, { calls: untilLast, failed }, thresholds.incidentChance)
  return hasEnded ? undefined : { calls, failed }
}

/** The calls of the deployment that was called last before the release, from the time for which Restate retains its successes. */
const selectPreviousCalls = ({ groups, releaseSeconds }: Judged): readonly CallGroup[] => {
  const earlier = groups.filter((group) => isEarlier(group, releaseSeconds) && group.deployment !== null)
  const [last] = earlier.toSorted((a, b) => startedAgo(a).newest - startedAgo(b).newest)
  const previous = earlier.filter(({ deployment }) => deployment === last?.deployment)
  const retainedSeconds = startedAgo(...previous.filter(hasSucceeded)).oldest
  return previous.filter((group) => !isOpen(group) || startedAgo(group).newest <= retainedSeconds)
}
