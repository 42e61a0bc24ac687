import { compareText, defineCheck, facts } from '@restate-preflight/core'
import { restate } from '@restate-preflight/core/helpers'
import type { Subscription } from '@restate-preflight/core/model'
import { handlerKey, reportable } from '../../calls.ts'

export const subscriptionsUnique = defineCheck({
  id: 'services/subscriptions-unique',
  should: 'no Kafka topic is subscribed to the same handler twice',
  tags: ['services'],
  severity: 'high',
  facts: { subscriptions: facts.subscriptions },
  settleMs: 0,
  messages: {
    duplicate: {
      summary: '{source} is subscribed to {sink} more than once',
      details: '{subscription} was created after {original}, and uses another consumer group.',
      impact: 'Each consumer group gets every event, so the handler is called more than once for it.',
      fix: [
        {
          text: 'Check in Kafka that the consumer group of {original} keeps up. To show its name:',
          command: restate('subscriptions', 'describe', '{original}'),
        },
        {
          text: 'Then delete the newer subscription:',
          command: restate('subscriptions', 'delete', '{subscription}'),
        },
        'If a pipeline creates the subscription, let it check first whether it exists. Restate accepts duplicates.',
      ],
    },
  },
  run({ facts: { subscriptions }, report, unknown, notApplicable }) {
    if (subscriptions.length === 0) return notApplicable('there is no subscription')
    const alike = [...Map.groupBy(subscriptions, (one) => `${one.source} ${handlerKey(one)}`).values()]
    const pairs = alike.flatMap((all) => {
      const [original, ...later] = all.toSorted(byAge)
      return original === undefined ? [] : later.map((subscription) => ({ original, subscription }))
    })
    if (pairs.some(({ original, subscription }) => !original.group || !subscription.group))
      return unknown('the consumer groups of subscriptions with the same topic and handler are not known')
    // Consumers in one group share the partitions of the topic, so each event is delivered once.
    const duplicates = pairs.filter(({ original, subscription }) => original.group !== subscription.group)
    for (const { original, subscription } of reportable(duplicates)) {
      const { id, source } = subscription
      report(
        'duplicate',
        { subscription: id, original: original.id, source, sink: handlerKey(subscription) },
        { key: id },
      )
    }
  },
})

/** The oldest one is kept: a newer consumer group may have skipped events that it has yet to deliver. */
const byAge = (a: Subscription, b: Subscription): number => compareText(a.createdAt ?? '', b.createdAt ?? '')
