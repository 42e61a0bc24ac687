import { defineCheck, preflight } from '@restate-preflight/core'
import {
  beginningOf,
  callsThat,
  explaining,
  findingsBy,
  oldestOf,
  secondsOption,
  servicesOf,
  restate,
} from '../../calls.ts'
import { causeOf, deploymentOf, errorOf, failureFacts, outagesOf, waitingCount } from '../../failures.ts'

export const deploymentsAnswer = defineCheck({
  id: 'services/deployments-answer',
  should: 'Restate reaches every deployment that calls wait for',
  tags: ['services'],
  severity: 'high',
  settleMs: 0,
  facts: failureFacts,
  absence: { spared: ['outcomes'] },
  options: {
    maxSeconds: secondsOption(
      'how long Restate may fail to reach a deployment that other calls reach, in seconds',
    ),
  },
  messages: {
    silent: {
      summary: 'Restate cannot reach {services} at {uri}',
      details: '{beginning}Deployment: {deployment}. Error: {error}.',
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
  run(context) {
    const { facts, options, report } = context
    const { failing, deployments, services } = facts
    const outages = outagesOf(context)
    const unreachable = failing.filter((calls) => causeOf(calls, facts) === 'unreachable')
    for (const { key, all, first } of findingsBy(unreachable, (calls) => deploymentOf(calls, services))) {
      const causes = outages.filter(
        ({ service, handler, deployment, because }) =>
          deployment === key &&
          all.some(
            (calls) => calls.service === service && (calls.handler === handler || because === 'unmoved'),
          ),
      )
      if (causes.length === 0 && all.every(({ oldestSeconds }) => oldestSeconds < options.maxSeconds))
        continue
      const waiting = waitingCount(all, services)
      report(
        'silent',
        {
          services: servicesOf(all),
          deployment: key,
          example: first.example,
          uri: deployments.find(({ id }) => id === key)?.address ?? key,
          error: errorOf(all),
          beginning: beginningOf(causes),
          waiting: callsThat(waiting, 'waits', 'wait'),
          age: oldestOf(all),
        },
        { key, magnitude: waiting, ...explaining(causes) },
      )
    }
  },
})
