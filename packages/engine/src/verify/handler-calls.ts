import { compareText, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  deploymentCalls,
  outageLimitFor,
  roundedSeconds,
  suspendedAfterSeconds,
  unseenWaitSeconds,
} from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'
import { countOf } from '../can-i/deployments/calls-text.ts'
import type { Share } from './comparison.ts'
import { endedCallsIn } from './ended-calls.ts'
import { openInRelease, type OpenInRelease } from './open-calls.ts'
import type { ServiceRelease } from './release.ts'

/** The calls of one handler, divided between a release and the revision before it. */
export interface HandlerCalls extends Pick<
  OpenInRelease,
  'retried' | 'retriedWith' | 'stalled' | 'silentSeconds' | 'areWaitsHealthy' | 'unsettled'
> {
  readonly service: string
  readonly handler: string
  readonly revision: number
  readonly before: Share
  /** Open calls count as calls that do not fail. Otherwise, a slow handler would seem to have only its quick refusals. */
  readonly after: Share
  readonly succeeded: number
  readonly endedWithError: number
  /** The calls that had failed before the registration, and have failed on the new code too. No other count has them. */
  readonly failedAgain: number
  /** The error that describes the failures of the release best. */
  readonly error: string | null
  /** The number of calls in the minute before the registration. */
  readonly lastMinute: number
  /** Whether Restate retains its ended calls. */
  readonly isRetained: boolean
  /** How many calls must fail, from the setting `outages`. */
  readonly minFailures: number
}

/** The handlers of a release with calls before or after it. */
export const handlerCallsOf = (snapshot: Snapshot, release: ServiceRelease): readonly HandlerCalls[] => {
  const byHandler = <T extends Place>(all: readonly T[] = []) => Map.groupBy(all, keyOf)
  const endedBy = byHandler(valueOf(snapshot, deploymentCalls)?.ended)
  const openBy = byHandler(valueOf(snapshot, facts.invocations)?.open)
  const failingBy = byHandler(valueOf(snapshot, facts.failingCalls))
  const stalledBy = byHandler(valueOf(snapshot, deploymentCalls)?.stalled)
  const outcomesBy = byHandler(valueOf(snapshot, facts.outcomes)?.handlers)
  const againBy = byHandler(
    valueOf(snapshot, deploymentCalls)?.inherited.filter(({ hasFailedAgain }) => hasFailedAgain),
  )
  const called = [endedBy, openBy, failingBy, againBy].flatMap((all) =>
    [...all.values()].flatMap(([first]): Place | [] => first ?? []),
  )
  const { id } = release.deployment
  const version = valueOf(snapshot, facts.adminApi)?.version
  const ageSeconds = ageSecondsOf(snapshot, release)
  const registeredMs = Date.parse(release.deployment.createdAt)
  return release.services.flatMap((own) => {
    const { name: service, earlier, later } = own
    const revision = revisionOf(snapshot, id, service)
    const previous = revisionOf(snapshot, earlier?.id, service) === revision - 1 ? earlier?.id : undefined
    const registered = valueOf(snapshot, facts.services)?.find(({ name }) => name === service)
    const whereabouts = { pins: later === undefined ? [id, null] : [id], previous, ageSeconds, registeredMs }
    const handlers = new Set(called.filter((one) => one.service === service).map(({ handler }) => handler))
    return [...handlers].sort(compareText).flatMap((handler) => {
      const place = { service, handler }
      const of = <T>(all: ReadonlyMap<string, readonly T[]>) => all.get(keyOf(place)) ?? []
      const limit = outageLimitFor(snapshot, place)
      const ended = endedCallsIn(of(endedBy), release, own, previous)
      const open = openInRelease(
        {
          open: of(openBy),
          failing: of(failingBy),
          stalled: of(stalledBy),
          outcomes: of(outcomesBy),
          ended: ended.after.calls,
          limit,
          waitSeconds: {
            unreported: unseenWaitSeconds(version, release.deployment, registered, handler),
            reported: suspendedAfterSeconds(registered, handler),
          },
        },
        whereabouts,
      )
      const { retried, retriedWith, retriedBefore, stalled, silentSeconds } = open
      const isRetained = retains(snapshot, place)
      const before = {
        calls: ended.before.calls + retriedBefore,
        failed: ended.before.failed + retriedBefore,
      }
      // Without a retention, only the calls that fail can be seen.
      const after = {
        calls: ended.after.calls + open.count,
        failed: ended.after.failed + (isRetained ? Math.max(open.lasting, open.hanging) : 0),
      }
      const [error = null] =
        open.lasting > 0 ? open.errors : stalled > retried ? [hangs] : [...ended.errors, ...open.errors]
      const failedAgain = countOf(of(againBy))
      if (before.calls + after.calls + failedAgain === 0) return []
      return {
        ...place,
        revision,
        before,
        after,
        succeeded: ended.after.calls - ended.after.failed,
        endedWithError: ended.after.failed,
        failedAgain,
        retried,
        retriedWith,
        stalled,
        silentSeconds,
        areWaitsHealthy: open.areWaitsHealthy,
        unsettled: open.unsettled,
        error,
        lastMinute: ended.lastMinute,
        isRetained,
        minFailures: limit.calls,
      }
    })
  })
}

/** The time of the read, by the clock of the server. */
export const nowOf = (snapshot: Snapshot): Instant =>
  valueOf(snapshot, facts.outcomes)?.now ?? snapshot.endedAt

/** The time since the registration. */
export const ageSecondsOf = (snapshot: Snapshot, { deployment }: ServiceRelease): number =>
  roundedSeconds(Math.max(Date.parse(nowOf(snapshot)) - Date.parse(deployment.createdAt), 0))

/** The revision of a service in a deployment; NaN if it was not read. */
export const revisionOf = (snapshot: Snapshot, id: string | undefined, name: string): number =>
  valueOf(snapshot, deploymentCalls)?.revisions.find(
    ({ deployment, service }) => deployment === id && service === name,
  )?.revision ?? NaN

/** Whether Restate retains the ended calls of a service, or of one of its handlers. */
export const retains = (
  snapshot: Snapshot,
  { service, handler }: { readonly service: string; readonly handler?: string },
): boolean => {
  const registered = valueOf(snapshot, facts.services)?.find(({ name }) => name === service)
  const own = registered?.handlers.find(({ name }) => name === handler)
  return (own?.journalRetention ?? registered?.journalRetention)?.startsWith('0') === false
}

const hangs = 'The service has received calls, but sends neither a step nor a result'

type Place = Pick<HandlerCalls, 'service' | 'handler'>

const keyOf = ({ service, handler }: Place): string => `${service}/${handler}`
