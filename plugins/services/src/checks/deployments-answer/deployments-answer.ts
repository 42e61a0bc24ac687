import { counted, defineCheck, preflight } from '@restate-preflight/core'
import { deployments } from '../../deployments.ts'

export const deploymentsAnswer = defineCheck({
  id: 'services/deployments-answer',
  should: 'no invocation waits for a deployment that does not answer',
  tags: ['services'],
  severity: 'high',
  facts: { deployments },
  messages: {
    silent: {
      summary: '{services} {services|does|do} not answer at {uri}, and {waiting} for {services|it|them}',
      details: 'Deployment: {deployment}. Paused invocations: {paused}.',
      impact: 'These invocations do not complete. Calls to the same keys of virtual objects wait for them.',
      fix: [
        'Start {services} at {uri} again. Invocations that are not paused then continue.',
        {
          text: 'Resume paused invocations. For <SERVICE>, use one name at a time:',
          command: { program: 'restate', args: ['invocations', 'resume', '<SERVICE>'] },
        },
        {
          text: 'If this deployment cannot be started again, move or kill its invocations. For the steps, see:',
          command: preflight('explain', 'services/deployments-answer'),
        },
      ],
    },
  },
  run({ facts, report, unknown, notApplicable }) {
    if (facts.deployments.length === 0) return notApplicable('no deployment has a URI')
    const needed = facts.deployments.filter(({ isUp, waiting }) => isUp !== true && waiting.length > 0)
    const silent = needed.filter(({ isUp }) => isUp === false)
    const [untrusted] = needed
    if (silent.length === 0 && untrusted !== undefined)
      return unknown(`the certificate of ${untrusted.uri} is not trusted by this machine`)
    for (const { id, uri, waiting } of silent) {
      const count = waiting.reduce((sum, { invocations }) => sum + invocations, 0)
      report(
        'silent',
        {
          deployment: id,
          uri,
          services: waiting.map(({ service }) => service),
          waiting: `${counted(count, 'invocation')} ${count === 1 ? 'waits' : 'wait'}`,
          paused: waiting.reduce((sum, { paused }) => sum + paused, 0),
        },
        { key: id, magnitude: count },
      )
    }
  },
})
