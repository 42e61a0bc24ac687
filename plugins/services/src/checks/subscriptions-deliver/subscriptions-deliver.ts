import { counted, defineCheck, facts, type FactValue } from '@restate-preflight/core'
import { restate } from '@restate-preflight/core/helpers'
import type { Handler } from '@restate-preflight/core/model'
import { handlerKey, handlerOf, reportable } from '../../calls.ts'

export const subscriptionsDeliver = defineCheck({
  id: 'services/subscriptions-deliver',
  should: 'every Kafka subscription delivers its events to a handler',
  tags: ['services'],
  severity: 'high',
  facts: {
    subscriptions: facts.subscriptions,
    services: facts.services,
    invocations: facts.invocations,
    earlier: facts.earlierSnapshot,
  },
  absence: { spared: ['earlier'] },
  messages: {
    'sink-missing': {
      summary: '{source} is subscribed to {sink}, which no longer exists',
      details: 'Subscription: {subscription}.',
      impact: 'The events of this topic are not processed.',
      fix: [
        {
          text: 'Register a version that has the handler, or delete the subscription:',
          command: restate('subscriptions', 'delete', '{subscription}'),
        },
      ],
    },
    'events-dropped': {
      summary: 'Restate reads events from {source}, but makes no call to {sink}',
      details: 'Subscription {subscription} has read {events} without a new call. {assessment}.',
      impact:
        'Restate drops an event as a duplicate if it has seen its offset before. If the topic was created again, new events are not processed, and the consumer shows no lag.',
      fix: [
        {
          text: 'If the topic was created again or the broker was replaced, note the options of the subscription:',
          command: restate('subscriptions', 'describe', '{subscription}'),
        },
        {
          text: 'In that case, delete the subscription:',
          command: restate('subscriptions', 'delete', '{subscription}'),
        },
        'Then create the subscription again with the same options, but without its `group.id` or with a new one. With `auto.offset.reset=earliest`, it processes all events that the topic retains, including the dropped ones.',
      ],
    },
    idle: {
      summary: 'Restate retains no call from {source} to {sink}',
      details:
        'Subscription: {subscription}. Either the topic has no recent events, or the broker cannot be reached. The Admin API does not show which.',
      fix: [
        {
          text: 'If you expect events, search the logs of the nodes for "kafka", and compare the settings with those of the broker:',
          tasks: ['read-log'],
          command: restate('subscriptions', 'describe', '{subscription}'),
        },
      ],
    },
  },
  run({ lifecycle, facts: { subscriptions, services, invocations }, look, report, notApplicable }) {
    const earlier = look('earlier')
    if (subscriptions.length === 0) return notApplicable('there is no subscription')
    // The events for a stopped partition wait in its log.
    const arePartitionsWorking = lifecycle.outages.every(({ kind }) => kind !== 'partitions')
    const followed = earlier.status === 'collected' && arePartitionsWorking ? earlier.value.subscriptions : []
    const dropped = new Map(followed?.filter(({ events }) => events > 0).map((one) => [one.id, one]))
    const broken = subscriptions.filter(
      (one) => dropped.has(one.id) || handlerOf(services, one) === undefined,
    )
    const idle = subscriptions.filter(
      (one) => !broken.includes(one) && !invocations.delivering.includes(one.id),
    )
    for (const subscription of reportable([...broken, ...idle])) {
      const { id, source } = subscription
      const data = { subscription: id, source, sink: handlerKey(subscription) }
      const [handler, progress] = [handlerOf(services, subscription), dropped.get(id)]
      if (handler === undefined) report('sink-missing', data, { key: id })
      else if (progress === undefined) report('idle', data, { key: id, severity: 'info' })
      else {
        const doubt = findDoubt(progress, handler)
        const assessment = doubt ?? `This was seen in ${progress.intervals} runs`
        report(
          'events-dropped',
          { ...data, events: counted(progress.events, 'event'), assessment },
          { key: id, ...(doubt !== null && { severity: 'low' }) },
        )
      }
    }
  },
})

type Progress = NonNullable<FactValue<typeof facts.earlierSnapshot>['subscriptions']>[number]

/** What else can look like dropped events; null if it is ruled out. */
const findDoubt = ({ intervals, lastCallAt }: Progress, handler: Handler): string | null => {
  if (handler.kind === 'workflow')
    return 'This cannot be distinguished from events whose keys have started a workflow before'
  if (lastCallAt === null)
    return 'No run has seen a call of it, so this cannot be distinguished from calls that are deleted at once'
  if (intervals < 2)
    return 'So far, this cannot be distinguished from events that Kafka has sent again after a restart or a rebalance'
  return null
}
