import { defineCheck } from '@restate-preflight/core'
import { callsThat, findingsBy, oldestOf, secondsOption, serviceNamed, restate } from '../../calls.ts'
import {
  causeOf,
  deploymentOf,
  errorOf,
  failingCompletely,
  failureFacts,
  waitingCount,
} from '../../failures.ts'

const inspect = {
  text: 'Find and fix the cause of the error. Calls that are being retried then continue:',
  command: restate('invocations', 'describe', '{example}'),
} as const
/** The command fails unless a call is paused. */
const resume = {
  text: 'Then resume the paused calls:',
  command: restate('invocations', 'resume', '{service}'),
} as const
const kill = {
  text: 'If a call can never succeed, end it. Use its ID for <INVOCATION>:',
  command: restate('invocations', 'kill', '<INVOCATION>'),
} as const

const texts = {
  details:
    '{handlers|Handler|Handlers}: {handlers}. {deployments|Deployment|Deployments}: {deployments}. Error: {error}.',
  impact: '{waiting}, the oldest for {age}.',
  fix: [inspect, resume, kill],
} as const

export const callsSucceed = defineCheck({
  id: 'services/calls-succeed',
  should: 'no call is paused or keeps failing',
  tags: ['services'],
  settleMs: 0,
  facts: failureFacts,
  options: {
    maxSeconds: secondsOption('how long a call may be retried without progress, in seconds'),
    outageCalls: {
      type: 'integer',
      default: 3,
      minimum: 1,
      maximum: 20,
      summary: 'how many calls must fail after the last success before a whole service counts as failing',
    },
  },
  messages: {
    'all-fail': { ...texts, summary: 'All calls to {service} fail', outage: 'all calls to {service} fail' },
    paused: { ...texts, summary: '{calls} paused in {service}' },
    retried: { ...texts, summary: '{calls} failing in {service}' },
  },
  run({ facts, options, report }) {
    const { failing, deployments, services, invocations } = facts
    const own = failing.filter((calls) => causeOf(calls, { deployments, services }) === 'other')
    const stuck = own.filter(
      ({ status, oldestSeconds }) => status === 'paused' || oldestSeconds >= options.maxSeconds,
    )
    const limits = { seconds: options.maxSeconds, calls: options.outageCalls }
    // Without a retention, successful calls leave no trace.
    const down = failingCompletely(own, services, invocations, limits).filter(
      (name) => serviceNamed(services, name)?.journalRetention?.startsWith('0') === false,
    )
    const groups = findingsBy(stuck, ({ service, status }) =>
      down.includes(service) ? service : `${service} ${status}`,
    )
    for (const { all, first, count } of groups) {
      const { service, status, example } = first
      const isDown = down.includes(service)
      const waiting = waitingCount(all, services)
      report(
        isDown ? 'all-fail' : status === 'paused' ? 'paused' : 'retried',
        {
          service,
          example,
          calls: status === 'paused' ? callsThat(count, 'is', 'are') : callsThat(count, 'keeps', 'keep'),
          handlers: all.map(({ handler }) => handler),
          deployments: all.map((calls) => deploymentOf(calls, services)),
          error: errorOf(all),
          waiting: callsThat(waiting, 'waits', 'wait'),
          age: oldestOf(all),
        },
        {
          key: service,
          magnitude: waiting,
          severity: isDown ? 'high' : 'medium',
          fix: all.some((calls) => calls.status === 'paused') ? texts.fix : [inspect, kill],
        },
      )
    }
  },
})
