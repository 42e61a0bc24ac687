import { type Fact, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import { factOf, ofCluster, storedCalls, type StoredCalls, withFacts } from '@restate-preflight/core/host'
import type { SnapshotSource } from '@restate-preflight/engine'
import type { Question } from '../question/question.ts'
import { endedProtocol, mayHaveEndedCalls } from './ended-calls.ts'
import { migrationAhead } from './migration.ts'

interface Upgrade extends Pick<Question, 'step'> {
  readonly to: string
}

/**
 * A source whose snapshots have the calls that an upgrade would end or migrate. Counting them takes seconds for each million, so it is only
 * repeated while calls may be in the way. New calls do not start with a protocol that is about to end.
 */
export const withStoredCalls = (source: SnapshotSource, upgrade: Upgrade): SnapshotSource => {
  if (!source.live) return source
  let settled: Fact<StoredCalls> | undefined
  return {
    live: true,
    collect: async (request) => {
      const snapshot = await source.collect(request)
      if (settled !== undefined) return withFacts(snapshot, ofCluster(storedCalls, settled))
      const api = factOf(snapshot, facts.adminApi)
      if (api.status === 'unavailable') return withFacts(snapshot, ofCluster(storedCalls, api))
      // Without the scheduler, there are no virtual queues to ask for.
      if (!hasAbility(api.value.version, 'scheduler') || !needsCalls(snapshot, upgrade)) return snapshot
      const full = await source.collect({ ...request, needs: new Set([...request.needs, storedCalls.id]) })
      if (isSettled(full, upgrade)) settled = factOf(full, storedCalls)
      return full
    },
  }
}

/** The guard asks about a stop, and has too little time to count calls for an estimate. */
const needsCalls = (snapshot: Snapshot, { step, to }: Upgrade): boolean => {
  const protocol = endedProtocol(snapshot, to)
  if (protocol !== null && mayHaveEndedCalls(snapshot, protocol)) return true
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  return step === 'upgrade' && configuration !== undefined && migrationAhead(configuration, to) !== null
}

const isSettled = (snapshot: Snapshot, { to }: Upgrade): boolean => {
  const protocol = endedProtocol(snapshot, to) ?? 0
  const started = valueOf(snapshot, storedCalls)?.started
  return started?.every((calls) => calls.protocol > protocol) ?? !mayHaveEndedCalls(snapshot, protocol)
}
