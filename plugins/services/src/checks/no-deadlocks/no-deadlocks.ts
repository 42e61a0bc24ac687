import { agree, counted, defineCheck, facts } from '@restate-preflight/core'
import { changeCalls, describeEnding, selectionOf } from '@restate-preflight/core/helpers'
import {
  callsThat,
  explaining,
  findingsBy,
  handlerKey,
  mayExplain,
  oldestOf,
  secondsOption,
  standstillsOf,
} from '../../calls.ts'
import { findWayBack, rollbackFacts } from '../../rollback.ts'
import { asOptional } from '../../steps.ts'

const change = 'Change the handler, so that it sends a one-way message or calls a shared handler.'

export const noDeadlocks = defineCheck({
  id: 'services/no-deadlocks',
  should: 'no call waits for a key that it locks itself',
  tags: ['services'],
  settleMs: 0,
  facts: { deadlocked: facts.deadlockedCalls, ...rollbackFacts },
  absence: { spared: ['deployments', 'services', 'api'] },
  options: {
    maxSeconds: secondsOption(
      'how long a call may wait for its own key, for example with a timeout, in seconds',
    ),
  },
  messages: {
    deadlock: {
      summary: '{service}/{handler} is deadlocked on {keys}',
      details:
        '{beginning}The handler locks its key and waits for a call that needs the same key. {deployments|Deployment|Deployments}: {deployments}.',
      impact: '{waiting}, the oldest for {age}.',
      fix: [change],
    },
  },
  run(context) {
    const { facts, lifecycle, options, report } = context
    const lasting = facts.deadlocked.filter(
      ({ service, oldestSeconds }) =>
        oldestSeconds >= options.maxSeconds || standstillsOf(lifecycle, [service]).length > 0,
    )
    for (const { key, all, first, count } of findingsBy(lasting, handlerKey)) {
      const waiting = all.reduce((sum, { queued }) => sum + queued, count)
      const cancel = {
        text: `Cancel ${agree(count, 'the call that locks its key', `the ${count} calls that lock their keys`)}. This ${describeEnding('cancel')}. Then run this check again, because the next call of a key can do the same:`,
        command: changeCalls('cancel', selectionOf(all, { places: all, deadlocked: true })),
      }
      const causes = standstillsOf(lifecycle, [first.service]).filter((one) => mayExplain(waiting, one))
      const { beginning, steps } = findWayBack({ outages: causes, culprits: all }, context)
      report(
        'deadlock',
        {
          beginning,
          service: first.service,
          handler: first.handler,
          keys: counted(count, 'key'),
          deployments: all.map(({ deployment }) => deployment ?? 'the latest'),
          waiting: callsThat(waiting, 'waits', 'wait'),
          age: oldestOf(all),
        },
        {
          key,
          magnitude: waiting,
          fix: [cancel, change, ...asOptional(steps)],
          ...explaining(causes),
        },
      )
    }
  },
})
