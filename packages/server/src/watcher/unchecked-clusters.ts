import { instantOf } from '@restate-preflight/core/host'
import { noIncidents } from '../alerts/state.ts'
import { onlyProfiles, whenOutdated } from '../alerts/without-run.ts'
import { clustersIn, findFleetMaxAge, profilesIn } from '../fleet/outline.ts'
import type { WatchedCluster } from '../setup.ts'
import { changeAlerts, keepState, describeSchedule } from './alert-changes.ts'
import type { TaskContext } from './task-context.ts'

/** Reports the clusters whose checks no longer end. `activeMs` is the time in which this process could have received a result. */
export const reportOutdated = async (
  context: TaskContext,
  clusters: readonly WatchedCluster[],
  activeMs: number,
): Promise<void> => {
  const { live, clock } = context
  for (const cluster of clusters) {
    const maxAgeMs = findFleetMaxAge(context.outlines(), cluster.key)
    if (Math.min(live.ageOf(cluster.name), activeMs) <= maxAgeMs) continue
    const checkedAt = live.get(cluster.name)?.report?.run.endedAt ?? instantOf(clock.now() - activeMs)
    await changeAlerts(context, cluster.key, (state, outlines) => {
      const profiles = profilesIn(outlines, cluster.key)
      const [first] = profiles
      if (first === undefined) return keepState(state)
      const times = { checkedAt, now: instantOf(clock.now()), maxAgeMs }
      return whenOutdated(state ?? noIncidents, describeSchedule(context, cluster, first, profiles), times)
    })
    // Open pages show that the result is outdated.
    live.update(cluster.name, {})
  }
}

/** Returns a function that closes the incidents of the clusters that serve workers have had, and that none has any more. */
export const removalCloser = (context: () => TaskContext): (() => Promise<void>) => {
  const seen = new Set(clustersIn(context().outlines()))
  return async () => {
    const { outlines, clock, log } = context()
    const current = clustersIn(outlines())
    for (const key of current) seen.add(key)
    try {
      for (const key of seen.difference(current)) {
        await changeAlerts(context(), key, (state, all) =>
          clustersIn(all).has(key)
            ? keepState(state)
            : onlyProfiles(state ?? noIncidents, [], instantOf(clock.now())),
        )
        seen.delete(key)
      }
    } catch {
      log('the incidents of removed clusters could not be closed yet')
    }
  }
}
