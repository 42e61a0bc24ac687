import { defineCheck } from '@restate-preflight/core'
import { changeCalls, elapsed, restate } from '@restate-preflight/core/helpers'
import {
  callsThat,
  explaining,
  findingsBy,
  handlerKey,
  handlerOf,
  lastingHandlerOutages,
  oldestOf,
  serviceNamed,
} from '../../calls.ts'
import { endingFacts, stepsToKill } from '../../endings.ts'
import { findWayBack, rollbackFacts } from '../../rollback.ts'
import { asOptional, chosen } from '../../steps.ts'

const listThem = {
  text: 'List the calls:',
  optional: true,
  command: restate('invocations', 'list', '--service', '{service}', '--handler', '{handler}'),
} as const
const register = 'Register a version that has the handler.'

export const handlersExist = defineCheck({
  id: 'services/handlers-exist',
  should: 'every waiting call has a handler in the latest deployment of its service',
  tags: ['services'],
  facts: { ...endingFacts, ...rollbackFacts },
  absence: { spared: ['children', 'deployments', 'api'] },
  messages: {
    missing: {
      summary: '{service}/{handler} no longer exists, but {calls} it',
      details:
        '{beginning}Latest deployment: {deployment}. Restate fails these calls with {code}, and then pauses them.',
      impact: '{waiting}, the oldest for {age}. Calls to the same keys wait behind them.',
      fix: [listThem, register],
    },
    scheduled: {
      summary: '{service}/{handler} no longer exists, but {calls} scheduled for it',
      details: 'Latest deployment: {deployment}. The last call is due in {due}.',
      impact: 'These calls will fail with {code} when they are due, and then block their keys.',
      fix: [listThem, register],
    },
  },
  run(context) {
    const { lifecycle, report } = context
    const { invocations, services } = context.facts
    // A running call is on the deployment that was the latest when it started, even if it is not pinned yet.
    const orphans = invocations.open.filter(
      (calls) =>
        calls.deployment === null && calls.status !== 'running' && handlerOf(services, calls) === undefined,
    )
    for (const { key, all, first, count } of findingsBy(orphans, handlerKey)) {
      const { service, handler, lastDueInSeconds } = first
      const deployment = serviceNamed(services, service)?.deployment
      const data = {
        service,
        handler,
        deployment: deployment ?? 'none',
        code: deployment === undefined ? 'RT0011' : 'RT0012',
      }
      const counted = { places: [first], asOf: invocations.now }
      if (all.every(({ status }) => status === 'scheduled')) {
        const due = elapsed((lastDueInSeconds ?? 0) * 1_000)
        const { selection, named } = chosen(all, { ...counted, statuses: ['scheduled'] })
        const cancel = { text: `Otherwise, cancel ${named}:`, command: changeCalls('cancel', selection) }
        report(
          'scheduled',
          { ...data, calls: callsThat(count, 'is', 'are'), due },
          { key, magnitude: count, severity: 'low', fix: [listThem, register, cancel] },
        )
      } else {
        const [calls, waiting] = [callsThat(count, 'needs', 'need'), callsThat(count, 'waits', 'wait')]
        const causes = lastingHandlerOutages(lifecycle.outages).filter(
          (outage) => outage.service === service && outage.handler === handler,
        )
        const { beginning, steps } = findWayBack({ outages: causes, culprits: all }, context)
        const fix = [
          listThem,
          {
            text: 'Register a version that has the handler, then resume the calls that have failed:',
            command: changeCalls('resume', { ...counted, statuses: failed }),
          },
          ...asOptional(steps),
          ...stepsToKill(
            'Otherwise',
            chosen(all, { ...counted, statuses: [...failed, 'pending', 'scheduled'] }),
            context,
          ),
        ]
        report(
          'missing',
          { ...data, beginning, calls, waiting, age: oldestOf(all) },
          { key, magnitude: count, fix, ...explaining(causes) },
        )
      }
    }
  },
})

/** A call moves between these while it fails. */
const failed = ['ready', 'backing-off', 'paused'] as const
