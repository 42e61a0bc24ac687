import { facts } from '../../facts/facts.ts'
import type { CallGroup } from '../../model/index.ts'
import { type Snapshot, valueOf } from '../../snapshot/snapshot.ts'
import { roundedSeconds } from '../rounded-seconds.ts'
import { changedAgo, startedAgo } from './ages.ts'

/** The code that is judged for a service: from when it has served, until when, and the pins of its calls. */
export interface CodeUnderTest {
  readonly since: string
  readonly until?: string | undefined
  readonly deployments: readonly string[]
  /** If calls usually end within this time, reaching a wait is not enough. */
  readonly watchSeconds?: number
  /** The time since old code has stopped answering at the same address; negative while it still can. */
  readonly aloneSeconds?: number
}

/** The age of the code under test, which is infinite if it is not known, and whether calls belong to that code. */
export interface TestedRelease {
  readonly releaseSeconds: number
  readonly isOwn: (group: CallGroup) => boolean
  /** Whether these calls have ended on other code than the one that was the latest when they arrived. */
  readonly hasChangedCode: (group: CallGroup) => boolean
}

/** The release of each service. By default, the code under test is its latest deployment. */
export const releasesIn = (
  snapshot: Snapshot,
  tested: ReadonlyMap<string, CodeUnderTest> | undefined,
): ((service: string) => TestedRelease) => {
  const { groups, now } = valueOf(snapshot, facts.outcomes) ?? {}
  const ageOf = (time: string): number => {
    const ms = Date.parse(now ?? snapshot.endedAt) - Date.parse(time)
    return groups === undefined ? roundedSeconds(ms) : ms / 1_000
  }
  const registeredAt = new Map(valueOf(snapshot, facts.deployments)?.map((one) => [one.id, one.createdAt]))
  const latestOf = new Map(valueOf(snapshot, facts.services)?.map((one) => [one.name, one.deployment]))
  return (service) => {
    const latest = latestOf.get(service) ?? ''
    const { since = registeredAt.get(latest), until, deployments = [latest] } = tested?.get(service) ?? {}
    return {
      releaseSeconds: since === undefined ? Infinity : ageOf(since),
      isOwn: (group) =>
        group.deployment === null
          ? until === undefined || changedAgo(group).oldest > ageOf(until)
          : deployments.includes(group.deployment),
      hasChangedCode: (group) => {
        const own = valueOf(snapshot, facts.deployments)?.filter(({ services }) => services.includes(service))
        const latestAt = (age: number) => own?.findLast(({ createdAt }) => ageOf(createdAt) > age)?.id
        return (
          latestAt(changedAgo(group).newest) !== undefined &&
          latestAt(startedAgo(group).oldest) !== group.deployment
        )
      },
    }
  }
}
