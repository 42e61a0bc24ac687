import { defineCheck, facts } from '@restate-preflight/core'
import { invokedStatuses, restate, stepsToMoveSafely } from '@restate-preflight/core/helpers'
import {
  beginningOf,
  callsThat,
  countOf,
  explaining,
  findingsBy,
  mayExplain,
  oldestOf,
  serviceNamed,
  servicesOf,
  standstillsOf,
} from '../../calls.ts'
import { endingFacts, stepsToKill } from '../../endings.ts'
import { chosen, haveSteps } from '../../steps.ts'

const details =
  '{beginning}Deployment: {deployment}. Restate fails these calls with RT0011 when they continue.'
const impact = '{waiting}, the oldest for {age}. Calls to the same keys wait behind them.'
const listThem = {
  text: 'List the calls:',
  optional: true,
  command: restate('invocations', 'list', '--deployment', '{deployment}'),
} as const
const register = {
  text: 'To keep them, register the service again and run this check for the next steps. Use its address for <URL>:',
  command: restate('deployments', 'register', '<URL>'),
} as const

export const deploymentsRegistered = defineCheck({
  id: 'services/deployments-registered',
  should: 'every call is pinned to a deployment that is still registered',
  tags: ['services'],
  facts: { ...endingFacts, deployments: facts.deployments, services: facts.services },
  absence: { spared: ['children'] },
  messages: {
    removed: {
      summary: 'A deployment of {services} was removed, but {calls} it',
      details,
      impact,
      fix: [listThem],
    },
    'service-removed': {
      summary: 'The last deployment of {services} was removed, but {calls} it',
      outage: 'all calls to {services} fail',
      details,
      impact,
      fix: [listThem, register],
    },
  },
  run(context) {
    const { lifecycle, report } = context
    const { invocations, deployments, services } = context.facts
    const registered = new Set(deployments.map(({ id }) => id))
    const stranded = invocations.open.filter(
      ({ deployment }) => deployment !== null && !registered.has(deployment),
    )
    const isGone = (service: string) => serviceNamed(services, service) === undefined
    const groups = findingsBy(stranded, ({ deployment, service }) => `${deployment} ${isGone(service)}`)
    for (const { all, first, count } of groups) {
      const deployment = first.deployment ?? ''
      const isResting = all.every(({ status }) => !invokedStatuses.includes(status))
      const places = servicesOf(all).map((service) => ({ service, deployment }))
      const calls = chosen(all, { places, ...(isResting && { statuses: ['paused', 'suspended'] }) })
      const toKeep = isGone(first.service)
        ? [register]
        : stepsToMoveSafely(calls.named, calls.query, calls.selection, haveSteps(all, services))
      // The calls are pinned to a deployment that is gone, so a rollback would not end their outage.
      const causes = standstillsOf(lifecycle, servicesOf(all)).filter((outage) => {
        // Their queues are not known here, so their share of the calls that have started stands in.
        const started = invocations.open.filter(
          ({ service, status }) =>
            service === outage.service && status !== 'pending' && status !== 'scheduled',
        )
        return mayExplain((outage.calls * count) / countOf(started), outage)
      })
      report(
        isGone(first.service) ? 'service-removed' : 'removed',
        {
          beginning: beginningOf(causes),
          services: servicesOf(all),
          deployment,
          calls: callsThat(count, 'still needs', 'still need'),
          waiting: callsThat(count, 'waits', 'wait'),
          age: oldestOf(all),
        },
        {
          key: deployment,
          magnitude: count,
          fix: [listThem, ...toKeep, ...stepsToKill('Otherwise', chosen(all, { places }), context)],
          ...explaining(causes),
          ...(isGone(first.service) && { severity: 'high' }),
        },
      )
    }
  },
})
