import { facts } from '../../facts/facts.ts'
import type { Ages, CallGroup, Service } from '../../model/index.ts'
import { type Snapshot, valueOf } from '../../snapshot/snapshot.ts'
import { type CodeUnderTest, releasesIn } from './code-under-test.ts'
import { groupsOfSums } from './earlier-groups.ts'
import type { HandlerCalls } from './evidence.ts'
import { type CallVerdict, judgeCalls } from './judge.ts'
import { limitsFor } from './limits.ts'
import { pollingCalls } from './polling.ts'
import { countOf } from './series.ts'

/** The verdict on a handler, with the calls that it rests on. */
export interface HandlerVerdict extends CallVerdict, HandlerCalls {
  readonly service: string
  readonly handler: string
  /** The calls that had failed before the release, and have not recovered. They do not count against it. */
  readonly inherited: readonly CallGroup[]
}

/** The longest pause of Restate's default retry policy, with its jitter. After it, each retried call has met the new code. */
const nextAttemptSeconds = 90

/** Judges each handler with calls. By default, the code under test is the latest deployment of its service. */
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
  return [...Map.groupBy(all, ({ service }) => service)].flatMap(([service, ofService]) => {
    if (tested?.has(service) === false) return []
    const registered = byName.get(service)
    const { releaseSeconds, isOwn } = releaseOf(service)
    const isFresh = releaseSeconds <= nextAttemptSeconds
    const groups = ofService.map((group) =>
      group.state === 'retrying' && isOwn(group) && !isFresh ? asOfRelease(group, releaseSeconds) : group,
    )
    const isInherited = ({ error, erredSeconds = 0 }: CallGroup): boolean =>
      error !== undefined && erredSeconds > releaseSeconds
    // A call that ends on earlier code after the release shows only how that code did.
    const judged = groups.flatMap((group): CallGroup | [] => {
      if (group.changed[1] > releaseSeconds || (isOwn(group) && !isInherited(group))) return group
      const [oldest, newest] = group.started
      const ages: Ages = [oldest, Math.max(newest, releaseSeconds + 0.001)]
      return oldest > releaseSeconds ? { ...group, started: ages, changed: ages } : []
    })
    const lastSuccess = invocations.succeeded.find((one) => one.service === service)?.lastSeconds ?? Infinity
    const unanswered = judged.filter(
      ({ state, changed }) =>
        (state === 'retrying' || state === 'paused') && changed[1] <= Math.min(lastSuccess, releaseSeconds),
    )
    // A request that does not reach the handler would fail for any input.
    const isUnreached = unanswered.some(
      ({ state, error }) => state === 'retrying' && error?.code === 'RT0010',
    )
    // A call that gets a fix with its next attempt will free its key, and so will one that polls.
    const awaitsFix =
      isFresh &&
      failing.some(
        (one) => one.service === service && one.failedOn !== undefined && one.status === 'retrying',
      )
    const mayMove = awaitsFix || polling.some((one) => one.service === service)
    return [...Map.groupBy(groups, ({ handler }) => handler)].map(([handler, own]): HandlerVerdict => {
      const limits = limitsFor(valueOf(snapshot, facts.outageLimits) ?? [], service, handler)
      // Without a retention, only the calls that fail can be seen.
      const isSeen = isUnreached || retainsCalls(registered, handler)
      const calls: HandlerCalls = {
        groups: judged.filter(
          (group) => isSeen && group.handler === handler && !(awaitsFix && group.state === 'behind-failure'),
        ),
        limits,
        releaseSeconds,
        isServiceDown: isUnreached || countOf(unanswered) >= limits.calls,
        stuckStates: mayMove ? [] : isIdle ? ['behind-failure', 'unstarted'] : ['behind-failure'],
      }
      const inherited = own.filter(
        (group) => isInherited(group) && (group.state !== 'failed' || group.changed[0] <= releaseSeconds),
      )
      return { service, handler, inherited, ...calls, ...judgeCalls(calls) }
    })
  })
}

/** Whether Restate retains the ended calls of a service, or of one of its handlers. */
export const retainsCalls = (service: Service | undefined, handler?: string): boolean =>
  /[1-9]/.test(
    service?.handlers.find(({ name }) => name === handler)?.journalRetention ??
      service?.journalRetention ??
      '',
  )

/** Calls that still fail on the new code, as if they had begun to fail with it. */
const asOfRelease = (group: CallGroup, releaseSeconds: number): CallGroup => {
  const changed: Ages = [
    Math.min(group.changed[0], releaseSeconds),
    Math.min(group.changed[1], releaseSeconds),
  ]
  return { ...group, changed, erredSeconds: undefined }
}
