import { defineCheck, facts } from '@restate-preflight/core'
import { restate } from '@restate-preflight/core/helpers'
import { handlerOf, reportable } from '../../calls.ts'

export const subscriptionsDeliver = defineCheck({
  id: 'services/subscriptions-deliver',
  should: 'every Kafka subscription has a handler to deliver its events to',
  tags: ['services'],
  severity: 'high',
  facts: { subscriptions: facts.subscriptions, services: facts.services, invocations: facts.invocations },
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
  run({ facts: { subscriptions, services, invocations }, report, notApplicable }) {
    if (subscriptions.length === 0) return notApplicable('there is no subscription')
    const orphans = subscriptions.filter((one) => handlerOf(services, one) === undefined)
    const idle = subscriptions.filter(
      (one) => !orphans.includes(one) && !invocations.delivering.includes(one.id),
    )
    for (const subscription of reportable([...orphans, ...idle])) {
      const { id, source, service, handler } = subscription
      const data = { subscription: id, source, sink: `${service}/${handler}` }
      if (orphans.includes(subscription)) report('sink-missing', data, { key: id })
      else report('idle', data, { key: id, severity: 'info' })
    }
  },
})
