import type { EndedInPeriod } from '@restate-preflight/core/host'
import type { Share } from './comparison.ts'
import type { ServiceOfRelease, ServiceRelease } from './release.ts'

/** The ended calls of a handler, divided between a release and the revision before it. */
export interface EndedByRevision {
  readonly before: Share
  readonly after: Share
  /** The errors of the release. Those that the revision before did not have come first. */
  readonly errors: readonly string[]
  /** The number of calls in the minute before the registration. */
  readonly lastMinute: number
}

/** Fewer recent calls say too little about the usual share of failures. */
const minRecentCalls = 100

/**
 * A call without a pin belongs to the deployment that was the latest when it ended. `previous` is the ID of the deployment with the
 * revision before. If that was replaced by force or removed, its calls are those that no other deployment accounts for.
 */
export const endedCallsIn = (
  all: readonly EndedInPeriod[],
  { deployment: { id, createdAt }, recentSince, lastMinuteSince }: ServiceRelease,
  { earlier, later }: ServiceOfRelease,
  previous: string | undefined,
): EndedByRevision => {
  const before = all.filter(({ deployment, lastAt }) => {
    const wasLatest = lastAt < createdAt && lastAt >= (earlier?.createdAt ?? '')
    if (deployment === null) return wasLatest
    return previous === undefined ? wasLatest && deployment !== earlier?.id : deployment === previous
  })
  const after = all.filter(
    ({ deployment, lastAt }) =>
      lastAt >= createdAt &&
      (deployment === id || (deployment === null && (later === undefined || lastAt < later.createdAt))),
  )
  const recent = shareOf(before.filter(({ lastAt }) => lastAt >= recentSince))
  const known = new Set(before.flatMap(({ errors }) => errors.map(kindOf)))
  return {
    before: recent.calls >= minRecentCalls ? recent : shareOf(before),
    after: shareOf(after),
    errors: after
      .toSorted((a, b) => b.failed - a.failed)
      .flatMap(({ errors }) => errors)
      .sort((a, b) => Number(known.has(kindOf(a))) - Number(known.has(kindOf(b)))),
    lastMinute: shareOf(all.filter(({ lastAt }) => lastAt >= lastMinuteSince && lastAt < createdAt)).calls,
  }
}

const shareOf = (all: readonly EndedInPeriod[]): Share => ({
  calls: all.reduce((sum, { succeeded, failed }) => sum + succeeded + failed, 0),
  failed: all.reduce((sum, { failed }) => sum + failed, 0),
})

/** Errors of one kind often differ in an ID. */
const kindOf = (error: string): string => error.slice(0, 40).replaceAll(/[^a-z]/gi, '')
