import { facts } from '../../facts/facts.ts'
import type { Ages, CallGroup, Service } from '../../model/index.ts'
import { type Snapshot, valueOf } from '../../snapshot/snapshot.ts'
import { declaredSilenceSeconds } from './declared-silence.ts'
import { changedAgo, startedAgo } from './ages.ts'
import { type CodeUnderTest, type TestedRelease, releasesIn } from './code-under-test.ts'
import { groupsOfSums } from './earlier-groups.ts'
import type { HandlerCalls } from './evidence.ts'
import { findHangs, nameHangs } from './hangs.ts'
import { type CallVerdict, judgeCalls } from './judge.ts'
import { withoutHealed, withoutOldErrors, worksOffQueue } from './leftovers.ts'
import { limitsFor } from './limits.ts'
import { isWaiting } from './open-waits.ts'
import { pollingCalls } from './polling.ts'
import { countOf, hasSucceeded, isOpen } from './series.ts'
import { thresholds } from './thresholds.ts'

/** The verdict on a handler, with the calls that it rests on. */
export interface HandlerVerdict extends CallVerdict, HandlerCalls {
  readonly service: string
  readonly handler: string
  /** The calls that had failed before the release, and have not recovered. They do not count against it. */
  readonly inherited: readonly CallGroup[]
  /** The open calls that are not going to end, also those of earlier releases. */
  readonly hanging: readonly CallGroup[]
  /** Each group of the handler with the times that Restate stores, and what the judge has made of it. Commands select by the stored times. */
  readonly stored: ReadonlyMap<CallGroup, CallGroup | undefined>
}

/** Judges each handler with calls. With `tested`, the verdicts are about that code, and otherwise about what callers experience. */
export const handlerVerdicts = (
  snapshot: Snapshot,
  tested?: ReadonlyMap<string, CodeUnderTest>,
): readonly HandlerVerdict[] => {
  const services = valueOf(snapshot, facts.services)
  const invocations = valueOf(snapshot, facts.invocations)
  if (services === undefined || invocations === undefined) return []
  const { handlers = [], groups: counted } = valueOf(snapshot, facts.outcomes) ?? {}
  const failing = valueOf(snapshot, facts.failingCalls) ?? []
  const polling = pollingCalls(snapshot, tested)
  const all =
    counted ??
    groupsOfSums(
      handlers,
      failing.filter((calls) => !polling.includes(calls)),
      invocations,
    )
  const isIdle = invocations.open.every(({ status }) => status !== 'running')
  const releaseOf = releasesIn(snapshot, tested)
  const byName = new Map(services.map((one) => [one.name, one]))

  /** A judge for the handlers of a service with these calls. */
  const judging = (service: string, groups: readonly CallGroup[], releaseSeconds: number) => {
    const lastSuccess = invocations.succeeded.find((one) => one.service === service)?.lastSeconds ?? Infinity
    const unanswered = groups.filter(
      (group) =>
        (group.state === 'retrying' || group.state === 'paused') &&
        changedAgo(group).newest <= Math.min(lastSuccess, releaseSeconds),
    )
    // A request that does not reach the handler would fail for any input.
    const isUnreached = unanswered.some(
      ({ state, error }) => state === 'retrying' && error?.code === 'RT0010',
    )
    // A call that gets a fix with its next attempt will free its key, and so will one that polls.
    const awaitsFix =
      releaseSeconds <= thresholds.nextAttemptSeconds &&
      failing.some(
        (one) => one.service === service && one.failedOn !== undefined && one.status === 'retrying',
      )
    const mayMove = awaitsFix || polling.some((one) => one.service === service)
    return (handler: string): HandlerCalls & CallVerdict => {
      const limits = limitsFor(valueOf(snapshot, facts.outageLimits) ?? [], service, handler)
      // Of calls that leave no trace, only those that fail can be seen, so they show no share.
      const areAllSeen = isUnreached || retainsCalls(byName.get(service), handler)
      const own = groups.filter(
        (group) =>
          group.handler === handler &&
          (areAllSeen || leavesTrace(group)) &&
          !(awaitsFix && group.state === 'behind-failure'),
      )
      const declared = byName.get(service)?.handlers.find(({ name }) => name === handler)
      const seen: HandlerCalls = {
        groups: withoutHealed(own, releaseOf(service)),
        kind: declared?.kind,
        inactivitySeconds: declaredSilenceSeconds(byName.get(service), declared),
        limits,
        releaseSeconds,
        watchSeconds: tested?.get(service)?.watchSeconds,
        isServiceDown: isUnreached || countOf(unanswered) >= limits.calls,
        stuckStates: mayMove ? [] : isIdle ? ['behind-failure', 'unstarted'] : ['behind-failure'],
      }
      const calls = withoutOldErrors(seen, tested?.get(service)?.aloneSeconds)
      return { ...calls, ...judgeCalls(calls) }
    }
  }

  return [...Map.groupBy(all, ({ service }) => service)].flatMap(([service, groups]) => {
    if (tested?.has(service) === false) return []
    const release = releaseOf(service)
    const { releaseSeconds } = release
    const dated = new Map(groups.map((group) => [group, attribute(group, release)]))
    const judge = judging(
      service,
      [...dated.values()].filter((group) => group !== undefined),
      releaseSeconds,
    )
    const judgeWithoutRelease = judging(service, groups, Infinity)
    const isOlder = (group: CallGroup): boolean => changedAgo(group).oldest > releaseSeconds
    return [...Map.groupBy(groups, ({ handler }) => handler)].map(([handler, own]): HandlerVerdict => {
      const inherited = own.filter(
        (group) => isInherited(group, release) && (isOpen(group) || !isOlder(group)),
      )
      const verdict = {
        service,
        handler,
        inherited,
        stored: new Map(own.map((group) => [group, dated.get(group)])),
        ...withLeftovers(judge(handler), own, tested !== undefined),
      }
      const isQueued = verdict.rule === 'inherited-queue'
      const successes = countOf(own.filter((group) => hasSucceeded(group) && !isOlder(group)))
      const isOver =
        successes >= thresholds.recoveryCalls && own.every(({ state }) => state !== 'behind-failure')
      // More waits since the release do not make the earlier ones an outage.
      const isLeftOpen = (group: CallGroup): boolean =>
        isOpen(group) && isOlder(group) && !(verdict.rule === 'more-waits' && isWaiting(group))
      const isSettled = verdict.trouble?.hasLasted === true || isOver
      if (tested !== undefined || (!isQueued && (isSettled || !own.some(isLeftOpen)))) return verdict
      // A registration alone ends no outage.
      const { trouble, ...whole } = judgeWithoutRelease(handler)
      if (trouble?.hasLasted !== true || !(isQueued || trouble.groups.some(isLeftOpen))) return verdict
      const rule = 'not-recovered'
      return { ...verdict, ...whole, releaseSeconds, rule, trouble: { ...trouble, rule }, hanging: [] }
    })
  })
}

/** Excuses the delay behind an inherited queue, and adds the calls that hang. */
const withLeftovers = (
  verdict: HandlerCalls & CallVerdict,
  all: readonly CallGroup[],
  isTested: boolean,
): Omit<HandlerVerdict, 'service' | 'handler' | 'inherited' | 'stored'> => {
  const { trouble, doubt } = verdict
  if (!worksOffQueue(all, verdict)) {
    const hanging = findHangs(verdict)
    const isCalm = trouble === undefined && (doubt?.because ?? 'unsettled') === 'unsettled'
    const decides = !isTested && hanging.length > 0 && isCalm
    return { ...verdict, hanging, ...(decides && { rule: nameHangs(hanging, verdict) }) }
  }
  if (trouble?.result !== 'late') return { ...verdict, hanging: [] }
  const queued = { rule: 'inherited-queue', because: 'unsettled', groups: trouble.groups } as const
  return { ...verdict, hanging: [], rule: queued.rule, trouble: undefined, doubt: queued }
}

/** Whether Restate keeps these calls after their end, although their handler has no journal retention. */
const leavesTrace = (group: CallGroup): boolean => !isOpen(group) || group.keepsOnlyResult === true

/** Whether Restate retains all ended calls of a service, or of one of its handlers. With its `groups`, some of its calls are enough. */
export const retainsCalls = (
  service: Service | undefined,
  handler?: string,
  groups: readonly CallGroup[] = [],
): boolean => {
  const own = service?.handlers.find(({ name }) => name === handler)?.journalRetention
  return /[1-9]/.test(own ?? service?.journalRetention ?? '') || groups.some(leavesTrace)
}

/** Whether calls have stayed at their address and still fail, although they must have met the new code there. */
const failsInPlace = (group: CallGroup, { isOwn, releaseSeconds }: TestedRelease): boolean =>
  group.state === 'retrying' &&
  group.resumed === undefined &&
  isOwn(group) &&
  releaseSeconds > thresholds.nextAttemptSeconds

const isInherited = (group: CallGroup, release: TestedRelease): boolean =>
  group.error !== undefined &&
  (group.erredSeconds ?? 0) > release.releaseSeconds &&
  !failsInPlace(group, release)

/** Dates calls before or after the release, by the code that they say something about. */
const attribute = (group: CallGroup, release: TestedRelease): CallGroup | undefined => {
  const { releaseSeconds, isOwn } = release
  const [started, changed] = [startedAgo(group), changedAgo(group)]
  if (failsInPlace(group, release))
    return {
      ...group,
      changed: [Math.min(changed.oldest, releaseSeconds), Math.min(changed.newest, releaseSeconds)],
    }
  if (changed.newest > releaseSeconds || (isOwn(group) && !isInherited(group, release))) return group
  // A call that ends on earlier code after the release shows only how that code did.
  const ages: Ages = [started.oldest, Math.max(started.newest, releaseSeconds + 0.001)]
  return started.oldest > releaseSeconds ? { ...group, started: ages, changed: ages } : undefined
}
