import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { withEarlierSnapshot } from '@restate-preflight/core/host'
import type { Handler, InvocationCounts } from '@restate-preflight/core/model'
import {
  type ClusterBuilder,
  handler,
  invocations,
  service,
  subscription,
  testTime,
} from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withCart } from '../../../test/with-services.ts'
import { subscriptionsDeliver } from './subscriptions-deliver.ts'

/** What one run sees. Times are in seconds before the last run. */
interface Run {
  readonly ago: number
  /** The counter of N1; null if the run reads no metrics. */
  readonly read: number | null
  /** When the newest retained call was created. Default: an hour before the last run. */
  readonly called?: number | null
  /** When N1 has started again. Default: it has not. */
  readonly restarted?: number
  readonly counts?: Partial<InvocationCounts>
}

const timeOf = (secondsAgo: number): string =>
  new Date(Date.parse(testTime) - secondsAgo * 1_000).toISOString()

const buildRun = (
  { ago, read, called = 3_600, restarted, counts }: Run,
  sink: Partial<Handler>,
): ClusterBuilder => {
  const newestDeliveries = called === null ? [] : [{ subscription: 'sub_1', createdAt: timeOf(called) }]
  const delivering = newestDeliveries.map((one) => one.subscription)
  const builder = withCart()
    .set(facts.services, [service({ workflowRetention: '1d', handlers: [handler(sink)] })])
    .set(facts.subscriptions, [subscription()])
    .set(facts.invocations, invocations([], { delivering, newestDeliveries, now: timeOf(ago), ...counts }))
  if (restarted !== undefined)
    builder.change(
      facts.ident,
      (ident) => ({ ...ident, nodeId: { id: 1, generation: 9 }, ageSeconds: restarted - ago }),
      'N1',
    )
  if (read !== null)
    return builder.change(
      facts.metrics,
      (metrics) => ({ ...metrics, kafkaEvents: [{ subscription: 'sub_1', count: read }] }),
      'N1',
    )
  for (const node of ['N1', 'N2', 'N3']) builder.lose(facts.metrics, node, 'RP6003')
  return builder
}

/** The cluster in the last of these recorded runs. */
const record = (runs: readonly Run[], sink: Partial<Handler> = {}): ClusterBuilder => {
  let earlier: Snapshot | undefined
  for (const run of runs) {
    const seen = { ...buildRun(run, sink).build(), takenAt: timeOf(run.ago), endedAt: timeOf(run.ago) }
    earlier = earlier === undefined ? seen : withEarlierSnapshot(seen, earlier)
  }
  return buildRun(runs.at(-1)!, sink).set(facts.earlierSnapshot, valueOf(earlier!, facts.earlierSnapshot)!)
}

/** Runs that are a minute apart, with these counters. */
const reading = (counters: readonly (number | null)[], fields: Partial<Run> = {}): readonly Run[] =>
  counters.map((read, index) => ({ ago: (counters.length - 1 - index) * 60, read, ...fields }))

const dropped = (severity: 'high' | 'low', events: string) =>
  [{ message: 'events-dropped', targets: ['cluster'], severity, data: { events } }] as const

const idle = [{ message: 'idle', targets: ['cluster'], severity: 'info' }] as const

checkTester(subscriptionsDeliver, {
  passes: [
    {
      name: 'a subscription that has delivered a call',
      snapshot: withCart()
        .set(facts.subscriptions, [subscription()])
        .set(facts.invocations, invocations([], { delivering: ['sub_1'] })),
    },
    { name: 'a topic without new events', snapshot: record(reading([660, 660, 660])) },
    {
      name: 'events that become calls',
      snapshot: record(reading([1, 2, 3]).map((run) => ({ ...run, called: run.ago + 30 }))),
    },
    {
      name: 'a partition that lags behind, so that its new calls are old',
      snapshot: record(reading([1, 2, 3]).map((run) => ({ ...run, called: run.ago + 3_000 }))),
    },
    {
      name: 'an event that is counted just after its call was seen',
      snapshot: record(reading([659, 660, 660], { called: 120 })),
    },
    {
      name: 'events that are sent again, because their node was killed before it had committed them',
      snapshot: record([
        { ago: 120, read: 660, called: 123 },
        { ago: 60, read: 40, called: 123, restarted: 110 },
        { ago: 0, read: 40, called: 123, restarted: 110 },
      ]),
    },
    {
      name: 'a subscription that delivers again',
      snapshot: record([...reading([660, 700, 800, 900]).slice(0, -1), { ago: 0, read: 900, called: 1 }]),
    },
    {
      name: 'a sample that lacks the new calls',
      snapshot: record(reading([1, 2, 3], { counts: { isSample: true } })),
    },
    {
      name: 'calls that expire between two runs',
      snapshot: record(reading([1, 2, 3]), { journalRetention: '30s' }),
    },
    {
      name: 'events that wait in the logs of stopped partitions',
      snapshot: record(reading([1, 2, 3]))
        .down('N2')
        .down('N3'),
    },
  ],
  finds: [
    {
      name: 'a removed handler and a removed service',
      snapshot: withCart().set(facts.subscriptions, [
        subscription({ handler: 'expire' }),
        subscription({ id: 'sub_2', service: 'Mail' }),
      ]),
      findings: [
        { message: 'sink-missing', targets: ['cluster'], severity: 'high', data: { sink: 'Cart/expire' } },
        { message: 'sink-missing', targets: ['cluster'], severity: 'high', data: { sink: 'Mail/add' } },
      ],
    },
    {
      name: 'a subscription without a call, as information',
      snapshot: withCart().set(facts.subscriptions, [subscription()]),
      findings: [{ message: 'idle', targets: ['cluster'], severity: 'info' }],
    },
    {
      name: 'events without a call in two runs',
      snapshot: record(reading([660, 700, 782])),
      findings: dropped('high', '122 events'),
    },
    {
      name: 'the same after a restart of the node',
      snapshot: record([
        { ago: 120, read: 660 },
        { ago: 60, read: 40, restarted: 110 },
        { ago: 0, read: 122, restarted: 110 },
      ]),
      findings: dropped('high', '122 events'),
    },
    {
      name: 'the same after runs without metrics or new events',
      snapshot: record(reading([660, null, 700, 700, 782, 782, null])),
      findings: dropped('high', '122 events'),
    },
    {
      name: 'the same in daily runs, after the last call has expired',
      snapshot: record([
        { ago: 172_900, read: 660, called: 180_000 },
        { ago: 86_450, read: 700, called: null },
        { ago: 0, read: 782, called: null },
      ]),
      findings: dropped('high', '122 events'),
    },
    {
      name: 'events in one run, which Kafka may have sent again, as low',
      snapshot: record(reading([660, 661, 661])),
      findings: dropped('low', '1 event'),
    },
    {
      name: 'events for a workflow, whose keys may have been used, as low',
      snapshot: record(reading([1, 2, 3]), { kind: 'workflow' }),
      findings: dropped('low', '2 events'),
    },
    {
      name: 'events of a subscription whose calls were never seen, as low',
      snapshot: record(reading([1, 2, 3], { called: null })),
      findings: dropped('low', '2 events'),
    },
    {
      name: 'no dropped events if the handler retains no calls',
      snapshot: record(reading([1, 2, 3], { called: null }), { journalRetention: '0s' }),
      findings: idle,
    },
  ],
  skipped: [{ name: 'a cluster without subscriptions', snapshot: withCart(), targets: ['cluster'] }],
})
