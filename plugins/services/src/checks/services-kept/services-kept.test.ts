import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { withEarlierSnapshot } from '@restate-preflight/core/host'
import { clusterBuilder, invocations, service, testTime } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { servicesKept } from './services-kept.ts'

const withServices = (count: number) =>
  clusterBuilder()
    .set(
      facts.services,
      Array.from({ length: count }, (_, index) => service({ name: `Shop${index}` })),
    )
    .set(facts.invocations, { open: [], succeeded: [], delivering: [] })

/** A cluster with `now` services, after runs that saw these numbers so many hours ago. Null stands for an Admin API that failed. */
const after = (runs: readonly (readonly [hoursAgo: number, count: number | null])[], now: number) => {
  let earlier: Snapshot | undefined
  for (const [hoursAgo, count] of runs) {
    const builder = withServices(count ?? 0)
    const seen = {
      ...(count === null ? builder.lose(facts.services, undefined, 'RP2423') : builder).build(),
      takenAt: new Date(Date.parse(testTime) - hoursAgo * 3_600_000).toISOString(),
    }
    earlier = earlier === undefined ? seen : withEarlierSnapshot(seen, earlier)
  }
  const compared = withEarlierSnapshot(withServices(now).build(), earlier!)
  return withServices(now).set(facts.earlierSnapshot, valueOf(compared, facts.earlierSnapshot)!)
}

const gone = [{ message: 'gone', targets: ['cluster'], severity: 'high' }] as const

checkTester(servicesKept, {
  passes: [
    { name: 'the same services', snapshot: after([[1, 3]], 3) },
    { name: 'one service that is left', snapshot: after([[1, 3]], 1) },
    {
      name: 'services that were removed one after the other',
      snapshot: after(
        [
          [3, 3],
          [2, 2],
          [1, 1],
        ],
        0,
      ),
    },
    {
      name: 'services that were registered again',
      snapshot: after(
        [
          [2, 3],
          [1, 0],
        ],
        1,
      ),
    },
  ],
  finds: [
    { name: 'the only service', snapshot: after([[1, 1]], 0), findings: gone },
    {
      name: 'the same loss in the next run',
      snapshot: after(
        [
          [2, 2],
          [1, 0],
        ],
        0,
      ),
      findings: gone,
    },
    {
      name: 'a loss while the server did not answer',
      snapshot: after(
        [
          [60, 2],
          [1, null],
        ],
        0,
      ),
      findings: gone,
    },
    {
      name: 'a loss after one of many was removed',
      snapshot: after(
        [
          [2, 9],
          [1, 8],
        ],
        0,
      ),
      findings: gone,
    },
    {
      name: 'a loss long after most were removed',
      snapshot: after(
        [
          [400, 9],
          [399, 2],
          [1, 2],
        ],
        0,
      ),
      findings: gone,
    },
    {
      name: 'services that were removed at once',
      snapshot: after([[1, 2]], 0).set(facts.invocations, { ...invocations(), now: testTime }),
      findings: [{ message: 'removed', targets: ['cluster'], severity: 'medium' }],
    },
  ],
  skipped: [
    {
      name: 'a cluster that has been empty for days',
      snapshot: after(
        [
          [60, 2],
          [1, 0],
        ],
        0,
      ),
      targets: ['cluster'],
    },
  ],
})
