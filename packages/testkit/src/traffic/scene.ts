import { facts, type Snapshot } from '@restate-preflight/core'
import { collectedAt, ofCluster, withFacts } from '@restate-preflight/core/host'
import type { Deployment, OutageLimit } from '@restate-preflight/core/model'
import { type ClusterBuilder, clusterBuilder } from '../cluster-builder.ts'
import { deployment, invocations, openCalls, outcomes, service } from '../service-builders.ts'
import { type Call, groupsAt } from './groups.ts'

/** A time in seconds after the registration of dp_2. */
export const at = (seconds: number): string => new Date(Date.UTC(2026, 0, 2) + seconds * 1_000).toISOString()

/** Calls, and the age of the release at which they are read. */
export interface Scene {
  readonly calls?: readonly (readonly Call[])[] | undefined
  readonly ageSeconds?: number
  readonly journalRetention?: string
  readonly limits?: readonly OutageLimit[]
}

/** The deployment before the release. */
export const first: Deployment = deployment({ createdAt: at(-86_400), revisions: [7] })

/** The deployment of the release. */
export const second: Deployment = deployment({
  id: 'dp_2',
  address: 'http://cart-v8:9080/',
  createdAt: at(0),
  revisions: [8],
})

/** Revision 8 of Cart on dp_2, after revision 7 on dp_1. A call of another service is running. */
export const released = ({
  calls: all = [],
  ageSeconds = 60,
  journalRetention = '1d',
  limits = [],
}: Scene): ClusterBuilder =>
  clusterBuilder()
    .set(facts.adminApi, { address: 'http://restate:9070', version: '1.8.1' })
    .set(facts.deployments, [first, second])
    .set(facts.services, [service({ deployment: 'dp_2', revision: 8, journalRetention })])
    .set(
      facts.invocations,
      invocations([openCalls({ service: 'Mail', status: 'running' })], {
        succeeded: [{ service: 'Cart', lastSeconds: 0 }],
      }),
    )
    .set(facts.outageLimits, limits)
    .set(facts.outcomes, { ...outcomes(), groups: groupsAt(all.flat(), ageSeconds), now: at(ageSeconds) })

const withoutCalls = released({}).build()

/** The snapshot of `released` with these calls, for series of many reads. */
export const readAt = (calls: readonly Call[], now: number): Snapshot => {
  const value = { ...outcomes(), now: at(now), groups: groupsAt(calls, now) }
  return withFacts(withoutCalls, ofCluster(facts.outcomes, collectedAt(value, at(now))))
}
