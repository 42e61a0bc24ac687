import { type CollectedFact, type Fact, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import {
  type DelayedSends,
  delayedSends,
  factOf,
  ofCluster,
  storedCalls,
  type StoredCalls,
  withFacts,
} from '@restate-preflight/core/host'
import type { SnapshotSource } from '@restate-preflight/engine'
import type { Question } from '../question/question.ts'
import { acceptsDelayedSends, findCrashRisk } from './delayed-sends.ts'
import { endedProtocol, mayHaveEndedCalls } from './ended-calls.ts'
import { migrationAhead } from './migration.ts'

type Upgrade = Pick<Question, 'step' | 'to' | 'turnsOn' | 'accepted'>

/**
 * A source whose snapshots have the calls that an upgrade or a new setting would end, migrate or crash on. Counting them takes seconds for each million, so it is only
 * repeated while calls may be in the way. New calls do not start with a protocol that is about to end.
 */
export const withStoredCalls = (source: SnapshotSource, upgrade: Upgrade): SnapshotSource => {
  if (!source.live) return source
  let settled: Fact<StoredCalls> | undefined
  let sends: CollectedFact<readonly DelayedSends[]> | undefined
  return {
    live: true,
    collect: async (request) => {
      let snapshot = await source.collect(request)
      if (sends !== undefined && Date.parse(snapshot.endedAt) - Date.parse(sends.readAt) > sendsMaxAgeMs)
        sends = undefined
      const api = factOf(snapshot, facts.adminApi)
      if (api.status === 'unavailable')
        return withFacts(snapshot, {
          ...ofCluster(storedCalls, settled ?? api),
          ...ofCluster(delayedSends, sends ?? api),
        })
      // Without the scheduler, there are no virtual queues to ask for.
      if (!hasAbility(api.value.version, 'scheduler')) return snapshot
      const readsCalls = settled === undefined && needsCalls(snapshot, upgrade)
      const readsSends = sends === undefined && needsSends(snapshot, upgrade)
      const more = [...(readsCalls ? [storedCalls.id] : []), ...(readsSends ? [delayedSends.id] : [])]
      if (more.length > 0)
        snapshot = await source.collect({ ...request, needs: new Set([...request.needs, ...more]) })
      if (readsCalls && isSettled(snapshot, upgrade)) settled = factOf(snapshot, storedCalls)
      const read = factOf(snapshot, delayedSends)
      if (readsSends && read.status === 'collected') sends = read
      return withFacts(snapshot, {
        ...(settled && ofCluster(storedCalls, settled)),
        ...(sends && ofCluster(delayedSends, sends)),
      })
    },
  }
}

/** The reads of one answer share a scan. A sender that starts during a long wait is still noticed. */
const sendsMaxAgeMs = 30_000

/** A user whose cluster is too large to scan in time can accept the sends. */
const needsSends = (snapshot: Snapshot, upgrade: Upgrade): boolean =>
  upgrade.accepted?.includes(acceptsDelayedSends) !== true && findCrashRisk(snapshot, upgrade) !== null

/** The guard asks about a stop, and has too little time to count calls for an estimate. */
const needsCalls = (snapshot: Snapshot, { step, to }: Upgrade): boolean => {
  if (to === undefined) return false
  const protocol = endedProtocol(snapshot, to)
  if (protocol !== null && mayHaveEndedCalls(snapshot, protocol)) return true
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  return step === 'upgrade' && configuration !== undefined && migrationAhead(configuration, to) !== null
}

const isSettled = (snapshot: Snapshot, { to }: Upgrade): boolean => {
  if (to === undefined) return true
  const protocol = endedProtocol(snapshot, to) ?? 0
  const started = valueOf(snapshot, storedCalls)?.started
  return started?.every((calls) => calls.protocol > protocol) ?? !mayHaveEndedCalls(snapshot, protocol)
}
