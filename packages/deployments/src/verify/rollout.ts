/** Old and new code can answer at the same time, and a registration need not mark the change. */
import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { countOf, elapsed, handlerKey, type HandlerVerdict } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'
import { shortList } from '@restate-preflight/engine/parts'
import { hasFixedAddress, isReturn, isUnregistered, type ServiceRelease } from './release.ts'

/** The calls that can pass a release. `aloneSeconds` is the time since the last old code has stopped. */
export const ownCallsOf = (verdict: HandlerVerdict, aloneSeconds: number): number =>
  Math.max(0, verdict.provenCalls - overlapCallsOf(verdict, aloneSeconds))

/** The settled calls that began while old code could answer. */
export const overlapCallsOf = (
  { groups, results, releaseSeconds }: HandlerVerdict,
  aloneSeconds: number,
): number =>
  countOf(
    groups.filter(
      (group) =>
        results.get(group) !== 'open' &&
        group.changed[0] <= releaseSeconds &&
        group.started[0] > aloneSeconds,
    ),
  )

/** Where a pass may rest on calls that other code has answered. */
export const rolloutNotes = (
  snapshot: Snapshot,
  release: ServiceRelease,
  verdicts: readonly HandlerVerdict[],
  aloneSeconds: number,
): readonly string[] => {
  const { id, createdAt } = release.deployment
  const isRepeated = valueOf(snapshot, facts.deployments)?.some(
    (one) => one.id === id && one.createdAt !== createdAt,
  )
  const early = verdicts.filter((one) => one.provenCalls > 0 && ownCallsOf(one, aloneSeconds) === 0)
  return [
    ...(isRepeated === true
      ? ['The address was registered again during the run, which counts as the same release.']
      : []),
    ...(isUnregistered(release)
      ? ['This deployment was registered before --since. If the rollout registers its code, add --wait.']
      : []),
    ...(early.length > 0
      ? [`Only called while old code could answer: ${shortList(early.map(handlerKey))}.`]
      : []),
    ...(aloneSeconds === Infinity && hasFixedAddress(release, verdicts) && !isReturn(release, verdicts)
      ? [
          'Old code at this address may have answered some of these calls. To keep them from passing the release, add --overlap with the time until it has stopped.',
        ]
      : []),
  ]
}

/** The time from which the ages of calls are counted. */
export const serverTimeOf = (snapshot: Snapshot): Instant =>
  valueOf(snapshot, facts.outcomes)?.now ?? snapshot.endedAt

/** The time since the registration, by the clock of the server. */
export const registeredSecondsOf = (snapshot: Snapshot, { deployment }: ServiceRelease): number =>
  (Date.parse(serverTimeOf(snapshot)) - Date.parse(deployment.createdAt)) / 1_000

const staleSeconds = 3_600

/** The age of a deployment that is too old to be the release that a pipeline has just made; null otherwise. */
export const staleAgeOf = (snapshot: Snapshot, release: ServiceRelease): string | null => {
  const seconds = registeredSecondsOf(snapshot, release)
  return release.since === undefined && seconds >= staleSeconds ? elapsed(seconds * 1_000) : null
}
