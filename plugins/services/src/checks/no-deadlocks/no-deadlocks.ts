import { counted, defineCheck, facts } from '@restate-preflight/core'
import {
  callsThat,
  explaining,
  findingsBy,
  oldestOf,
  secondsOption,
  restate,
  standstillsOf,
} from '../../calls.ts'

export const noDeadlocks = defineCheck({
  id: 'services/no-deadlocks',
  should: 'no call waits for a key that it locks itself',
  tags: ['services'],
  settleMs: 0,
  facts: { deadlocked: facts.deadlockedCalls },
  options: {
    maxSeconds: secondsOption(
      'how long a call may wait for its own key, for example with a timeout, in seconds',
    ),
  },
  messages: {
    deadlock: {
      summary: '{service}/{handler} is deadlocked on {keys}',
      details:
        'The handler locks its key and waits for a call that needs the same key. {deployments|Deployment|Deployments}: {deployments}.',
      impact: '{waiting}, the oldest for {age}.',
      fix: [
        {
          text: 'Cancel the call that locks the key. Then run this check again for the next one:',
          command: restate('invocations', 'cancel', '{example}'),
        },
        'Change the handler, so that it sends a one-way message or calls a shared handler.',
      ],
    },
  },
  run({ facts, lifecycle, options, report }) {
    const lasting = facts.deadlocked.filter(
      ({ service, oldestSeconds }) =>
        oldestSeconds >= options.maxSeconds || standstillsOf(lifecycle, [service]).length > 0,
    )
    for (const { key, all, first, count } of findingsBy(
      lasting,
      ({ service, handler }) => `${service}/${handler}`,
    )) {
      const waiting = all.reduce((sum, { queued }) => sum + queued, count)
      report(
        'deadlock',
        {
          service: first.service,
          handler: first.handler,
          example: first.example,
          keys: counted(count, 'key'),
          deployments: all.map(({ deployment }) => deployment ?? 'the latest'),
          waiting: callsThat(waiting, 'waits', 'wait'),
          age: oldestOf(all),
        },
        { key, magnitude: waiting, ...explaining(standstillsOf(lifecycle, [first.service])) },
      )
    }
  },
})
