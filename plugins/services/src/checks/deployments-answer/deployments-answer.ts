import { defineCheck, preflight } from '@restate-preflight/core'
import { callsThat, findingsBy, oldestOf, secondsOption, servicesOf, restate } from '../../calls.ts'
import {
  causeOf,
  deploymentOf,
  errorOf,
  failingCompletely,
  failureFacts,
  waitingCount,
} from '../../failures.ts'

export const deploymentsAnswer = defineCheck({
  id: 'services/deployments-answer',
  should: 'Restate reaches every deployment that calls wait for',
  tags: ['services'],
  severity: 'high',
  settleMs: 0,
  facts: failureFacts,
  options: { maxSeconds: secondsOption('how long Restate may fail to reach a deployment, in seconds') },
  messages: {
    silent: {
      summary: 'Restate cannot reach {services} at {uri}',
      outage: 'all calls to {services} fail',
      details: 'Deployment: {deployment}. Error: {error}.',
      impact: '{waiting}, the oldest for {age}.',
      fix: [
        'Start {services} at {uri} again, or restore the network path from the nodes. The calls continue with their next attempt.',
        {
          text: 'To see the whole error:',
          command: restate('invocations', 'describe', '{example}'),
        },
        {
          text: 'If this deployment cannot be started again, move or kill its calls. For the steps, see:',
          command: preflight('explain', 'services/deployments-answer'),
        },
      ],
    },
  },
  run({ facts, options, report }) {
    const { failing, deployments, services, invocations } = facts
    const unreachable = failing.filter((calls) => causeOf(calls, facts) === 'unreachable')
    for (const { key, all, first } of findingsBy(unreachable, (calls) => deploymentOf(calls, services))) {
      if (all.every(({ oldestSeconds }) => oldestSeconds < options.maxSeconds)) continue
      const down = failingCompletely(all, services, invocations, { seconds: options.maxSeconds, calls: 1 })
      const waiting = waitingCount(all, services)
      report(
        'silent',
        {
          services: down.length > 0 ? down : servicesOf(all),
          deployment: key,
          example: first.example,
          uri: deployments.find(({ id }) => id === key)?.address ?? key,
          error: errorOf(all),
          waiting: callsThat(waiting, 'waits', 'wait'),
          age: oldestOf(all),
        },
        { key, magnitude: waiting, severity: down.length > 0 ? 'high' : 'medium' },
      )
    }
  },
})
