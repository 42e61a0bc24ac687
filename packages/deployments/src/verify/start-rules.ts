/** The rules about the start of a deployment. `judge-release.ts` has their order. */
import { agree, counted } from '@restate-preflight/core'
import { durationText, type HandlerVerdict, isOpen, thresholds } from '@restate-preflight/core/host'
import { errorIsNew, handlerIsBroken } from './call-rules.ts'
import { stepFails } from './effect-rules.ts'
import type { ReleaseEvidence, ReleaseRule } from './evidence.ts'
import { nameReleaseAndBaseline } from './release-words.ts'
import { isReturn } from './release.ts'
import { registeredSecondsOf } from './rollout.ts'
import { failed, inconclusive } from './rulings.ts'
import { smokeTestFailed } from './smoke-rules.ts'
import { moreCallsWait } from './wait-rules.ts'

/** The failure only stands if the time runs out. */
export const deploymentIsDown: ReleaseRule = (evidence) => {
  const { downtime, release, verdicts } = evidence
  if (downtime?.hasEnded !== false) return undefined
  const broken = verdicts.filter(({ trouble, doubt }) => (trouble ?? doubt) !== undefined)
  const ruling =
    handlerIsBroken(evidence) ??
    failed('does-not-work', `${nameReleaseAndBaseline(release).subject} has not come up`, {
      broken,
      hasWorked: broken.some(({ trouble }) => trouble?.beganWithRelease === true),
    })
  return smokeTestFailed(evidence) ?? { ...ruling, waitsFor: 'the deployment has not answered yet' }
}

/** Cold caches and slow code look the same at first. The failure only stands if it outlasts the warm-up, or if the time runs out. */
export const mayBeWarmingUp: ReleaseRule = (evidence) => {
  const { snapshot, release, downtime } = evidence
  const ruling = handlerIsBroken(evidence)
  const unreachableMs = downtime !== undefined && downtime.retried > 0 ? downtime.durationMs : 0
  const untilSeconds = thresholds.warmUpSeconds + unreachableMs / 1_000
  const isEarly = ({ releaseSeconds }: HandlerVerdict): boolean =>
    Math.min(releaseSeconds, registeredSecondsOf(snapshot, release)) <= untilSeconds
  if (ruling?.blame?.broken.every((own) => isEarly(own) && succeedsSlowly(own)) !== true) return undefined
  if ((smokeTestFailed(evidence) ?? stepFails(evidence) ?? errorIsNew(evidence)) !== undefined)
    return undefined
  return { ...ruling, waitsFor: 'calls are slow, but the deployment may be warming up' }
}

const succeedsSlowly = ({ trouble }: HandlerVerdict): boolean =>
  trouble?.result === 'late' &&
  trouble.groups.some((group) => !isOpen(group)) &&
  trouble.groups.every(({ error }) => error === undefined)

/** A rise in the calls that wait is the better reason, because it will not end with the start. */
export const waitingCallsAreOpen: ReleaseRule = (evidence) => {
  const open = evidence.downtime?.open ?? 0
  const because = `${counted(open, 'call')} that waited for the start ${agree(open, 'has', 'have')} not ended`
  return open === 0 ? undefined : (moreCallsWait(evidence) ?? inconclusive(evidence, 'undecided', because))
}

/** A cold start and slow code look the same until a later call ends. */
export const onlySlowFirstCalls: ReleaseRule = (evidence) => {
  const { calls = 0, retried = 0 } = evidence.downtime ?? {}
  return retried === 0 && calls >= Math.max(thresholds.manyCalls, evidence.settledCalls)
    ? inconclusive(evidence, 'undecided', `the first ${calls} calls were slow, and no later call has ended`)
    : undefined
}

/** What every result says about the downtime. */
export const downtimeNotes = ({ downtime, release, verdicts }: ReleaseEvidence): readonly string[] => {
  if (downtime === undefined) return []
  const { durationMs, hasEnded, calls, open } = downtime
  const time = durationText(durationMs)
  if (!hasEnded) return [`The endpoint has not answered for ${time}.`]
  const rest =
    open === 0 ? `${agree(calls, 'has', 'have')} ended` : `${open} ${agree(open, 'is', 'are')} still open`
  if (isReturn(release, verdicts))
    return [`${counted(calls, 'call')} waited for the return to this deployment, and ${rest}.`]
  return [
    `The endpoint did not answer for ${time} during the rollout. ${counted(calls, 'call')} waited, and ${rest}.`,
  ]
}
