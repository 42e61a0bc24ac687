import { defineCheck, facts } from '@restate-preflight/core'
import {
  callsThat,
  explaining,
  findingsBy,
  oldestOf,
  serviceNamed,
  servicesOf,
  restate,
  standstillsOf,
} from '../../calls.ts'

const details = 'Deployment: {deployment}. Restate fails these calls with RT0011 when they continue.'
const impact = '{waiting}, the oldest for {age}. Calls to the same keys wait behind them.'
const listThem = {
  text: 'List the calls:',
  command: restate('invocations', 'list', '--deployment', '{deployment}'),
} as const

export const deploymentsRegistered = defineCheck({
  id: 'services/deployments-registered',
  should: 'every call is pinned to a deployment that is still registered',
  tags: ['services'],
  facts: { invocations: facts.invocations, deployments: facts.deployments, services: facts.services },
  messages: {
    removed: {
      summary: 'A deployment of {services} was removed, but {calls} it',
      details,
      impact,
      fix: [
        listThem,
        {
          text: 'If the latest code can replay them, pause each one that is being retried. Use its ID for <INVOCATION>:',
          command: restate('invocations', 'pause', '<INVOCATION>'),
        },
        {
          text: 'Then move each call to the latest deployment, for example:',
          command: restate('invocations', 'resume', '{example}', '--deployment', 'latest'),
        },
        { text: 'Otherwise, end each one:', command: restate('invocations', 'kill', '<INVOCATION>') },
      ],
    },
    'service-removed': {
      summary: 'The last deployment of {services} was removed, but {calls} it',
      outage: 'all calls to {services} fail',
      details,
      impact,
      fix: [
        listThem,
        {
          text: 'To keep them, register the service again and run this check for the next steps. Use its address for <URL>:',
          command: restate('deployments', 'register', '<URL>'),
        },
        { text: 'Otherwise, end them:', command: restate('invocations', 'kill', '{services}') },
      ],
    },
  },
  run({ facts, lifecycle, report }) {
    const { invocations, deployments, services } = facts
    const registered = new Set(deployments.map(({ id }) => id))
    const stranded = invocations.open.filter(
      ({ deployment }) => deployment !== null && !registered.has(deployment),
    )
    const isGone = (service: string) => serviceNamed(services, service) === undefined
    const groups = findingsBy(stranded, ({ deployment, service }) => `${deployment} ${isGone(service)}`)
    for (const { all, first, count } of groups) {
      const deployment = first.deployment ?? ''
      report(
        isGone(first.service) ? 'service-removed' : 'removed',
        {
          services: servicesOf(all),
          deployment,
          example: first.example,
          calls: callsThat(count, 'still needs', 'still need'),
          waiting: callsThat(count, 'waits', 'wait'),
          age: oldestOf(all),
        },
        {
          key: deployment,
          magnitude: count,
          ...explaining(standstillsOf(lifecycle, servicesOf(all))),
          ...(isGone(first.service) && { severity: 'high' }),
        },
      )
    }
  },
})
