import { type ActionText, facts, preflight, valueOf } from '@restate-preflight/core'
import {
  hasAbility,
  planRollback,
  type Rollback,
  stepsToGoBack,
  stepsToRepair,
} from '@restate-preflight/core/helpers'
import {
  countOf,
  handlerKey,
  type HandlerVerdict,
  isOpen,
  positionOf,
  type SeenCalls,
  thresholds,
  toAction,
} from '@restate-preflight/core/host'
import type { CallGroup, FailingCalls } from '@restate-preflight/core/model'
import type { ReleaseEvidence, InterimResult } from './evidence.ts'
import { hasFixedAddress, isUnregistered } from './release.ts'
import { serverTimeOf } from './rollout.ts'
import { hasFailedBefore } from './verified-handler.ts'
import type { VerifyReport } from './verify-report.ts'

/** The steps of a result, followed by those of its rollback, if it has one. */
export const withRollback = (
  steps: readonly ActionText[],
  { result, blame }: Pick<InterimResult, 'result' | 'blame'>,
  evidence: ReleaseEvidence,
): Pick<VerifyReport, 'nextSteps' | 'rollback'> => {
  const { snapshot, release, verdicts, isSuperseded } = evidence
  // A failure without blame has its cause outside of the release.
  if (result === 'passed' || (result === 'failed' ? blame === undefined : isSuperseded))
    return { nextSteps: steps.map(toAction) }
  if (result === 'inconclusive' && !isRecent(evidence)) return { nextSteps: [...steps, live].map(toAction) }
  const broken = blame?.broken ?? verdicts.filter((verdict) => groupsOf(verdict).length > 0)
  const deployments = valueOf(snapshot, facts.deployments) ?? []
  const version = valueOf(snapshot, facts.adminApi)?.version
  const { failing, seen } = failuresOf(evidence, broken)
  const isFixed = hasFixedAddress(release, verdicts)
  // At a fixed address, the new code runs before it is registered.
  const since = release.since ?? (isFixed ? undefined : release.deployment.createdAt)
  // The run ends at the first broken handler, when others may have only a few late calls.
  const affected = verdicts.filter(
    (one) => broken.includes(one) || groupsOf(one).some((calls) => one.results.get(calls) === 'late'),
  )
  const reportsWaits =
    hasAbility(version ?? null, 'reported-waits') && release.deployment.maxProtocol >= protocolWithWaits
  const rollback = planRollback({
    deployment: deployments.find(({ id }) => id === release.deployment.id) ?? release.deployment,
    deployments,
    services: valueOf(snapshot, facts.services),
    version,
    hasWorked: blame?.hasWorked === true || mayHaveWorked(evidence),
    isFixed,
    isUnregistered: isUnregistered(release),
    hasMismatch: seen.some(({ code }) => code === 'RT0016'),
    failing,
    hanging: lateHandlers(affected, hangs),
    waiting: lateHandlers(broken, reportsWaits ? waits : mayWait),
  })
  // Calls that hang before their first step have no pin, so only the script reports them.
  const hangsPinned = (calls: CallGroup): boolean =>
    hangs(calls) && (calls.deployment !== null || calls.state === 'behind-call')
  const pinned = { ...rollback, hanging: lateHandlers(broken, hangsPinned) }
  const hangingCalls = countOf(broken.flatMap(groupsOf).filter(hangsPinned))
  const isLive = release.services.some(
    ({ name, later }) =>
      later === undefined && (broken.length === 0 || broken.some(({ service }) => service === name)),
  )
  if (!isLive) {
    const newer = {
      text: 'A newer deployment gets the new calls. Verify that one:',
      command: preflight('verify'),
    }
    const repair = stepsToRepair({ ...pinned, way: 'new-address', services: [] }, seen, hangingCalls)
    return { nextSteps: [...steps, newer, ...repair].map(toAction) }
  }
  if (result === 'inconclusive' && !rollback.hasWorked)
    return {
      nextSteps: [...steps, `${live} No earlier code is known to work, so there is no rollback.`].map(
        toAction,
      ),
    }
  const actions = [...stepsToGoBack(rollback), ...stepsToRepair(pinned, seen, hangingCalls)]
    .map((step, index) =>
      index === 0 && result === 'inconclusive' ? { ...step, text: `${live} ${step.text}` } : step,
    )
    .map(toAction)
  return {
    nextSteps: [...steps.map(toAction), ...actions],
    rollback: { ...rollback, ...(since && { since }), actions },
  }
}

const live = 'The release is live.'

/** The first service protocol in which a running call reports what it waits for. */
const protocolWithWaits = 7

/** A pipeline that has registered nothing new must not undo an old release for lack of calls. */
const isRecent = ({
  snapshot,
  release: { deployment, since = deployment.createdAt },
  forSeconds,
}: ReleaseEvidence): boolean =>
  (Date.parse(serverTimeOf(snapshot)) - Date.parse(since)) / 1_000 <=
  thresholds.newReleaseSeconds + forSeconds

/** Whether there is earlier code, and its calls do not show that it was broken. Otherwise, a rollback could undo a fix. */
const mayHaveWorked = ({ release, handlers, verdicts }: ReleaseEvidence): boolean =>
  release.services.some(({ earlierRevision }) => earlierRevision > 0) &&
  verdicts.every(({ service, inherited, limits }) => {
    const { earlier } = release.services.find(({ name }) => name === service) ?? {}
    // Calls that are stuck on even older code say nothing about the previous revision.
    const pins = [null, earlier?.id, release.deployment.id]
    return (
      countOf(inherited.filter(({ deployment }) => earlier === undefined || pins.includes(deployment))) <
      limits.calls
    )
  }) &&
  !handlers.some(hasFailedBefore)

interface Failures extends Pick<Rollback, 'failing'> {
  readonly seen: readonly (SeenCalls & Pick<FailingCalls, 'code'>)[]
}

/** The run ends at the first broken handler, and a key can be held by a call of another. So only handlers that fail on purpose are spared. */
const failuresOf = (
  { snapshot, release, verdicts }: ReleaseEvidence,
  broken: readonly HandlerVerdict[],
): Failures => {
  const { id, services } = release.deployment
  const all = (valueOf(snapshot, facts.failingCalls) ?? []).filter(({ service }) =>
    services.includes(service),
  )
  const intended = [
    ...all.filter(({ isPolling }) => isPolling),
    ...verdicts.filter(({ limits }) => limits.isOff),
  ]
  const spared = new Set(
    intended.map(handlerKey).filter((key) => !broken.some((one) => handlerKey(one) === key)),
  )
  const isRepaired = (one: HandlerVerdict | FailingCalls): boolean => !spared.has(handlerKey(one))
  const counted = all.filter(
    (calls) => isRepaired(calls) && calls.reason !== null && (calls.deployment ?? id) === id,
  )
  const judged = broken
    .flatMap(groupsOf)
    .flatMap(({ state: status, deployment, error, count }) =>
      status === 'retrying' || status === 'paused'
        ? { status, deployment, count, code: error?.code ?? null }
        : [],
    )
  return {
    failing: services.flatMap((service): Rollback['failing'] => {
      const own = verdicts.filter((one) => one.service === service)
      return own.every(isRepaired)
        ? [{ service }]
        : own.filter(isRepaired).map(({ handler }) => ({ service, handler }))
    }),
    seen: [
      ...counted,
      ...judged.filter((one) => !counted.some(({ deployment }) => deployment === one.deployment)),
    ],
  }
}

const groupsOf = ({ trouble, doubt }: HandlerVerdict): readonly CallGroup[] =>
  (trouble ?? doubt)?.groups ?? []

const lateHandlers = (
  broken: readonly HandlerVerdict[],
  isMeant: (calls: CallGroup, verdict: HandlerVerdict) => boolean,
): Rollback['hanging'] => {
  const late = broken.filter((verdict) => groupsOf(verdict).some((calls) => isMeant(calls, verdict)))
  if (late.length === 0) return null
  const times = late.map(({ lateSeconds, limits }) =>
    Number.isFinite(lateSeconds) ? lateSeconds : limits.seconds,
  )
  return {
    handlers: late.map(({ service, handler }) => ({ service, handler })),
    idleSeconds: Math.max(Math.floor(Math.max(...times)), 1),
  }
}

/** Not every server and SDK reports a wait, but the journal shows most. While Restate suspends a call, only its pin shows that it has begun. */
const waits = (calls: CallGroup): boolean => {
  if (calls.state === 'waiting' || (calls.state === 'unstarted' && calls.deployment !== null)) return true
  return isOpen(calls) && ['timer', 'signal', 'call'].includes(positionOf(calls)?.kind ?? '')
}

/**
 * An awakeable is not in the journal, so without a report its call seems to hang in the code until it is suspended. If healthy calls of the
 * handler wait too, a list could not tell them apart.
 */
const mayWait = (calls: CallGroup, { groups }: HandlerVerdict): boolean =>
  waits(calls) || (positionOf(calls)?.kind === 'code' && !groups.some(waits))

/** A queue stands for the call that holds its key. */
const hangs = (calls: CallGroup): boolean =>
  calls.state === 'behind-call' || (['running', 'in-step'].includes(calls.state) && !waits(calls))
