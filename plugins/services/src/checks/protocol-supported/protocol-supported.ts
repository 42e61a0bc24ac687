import { defineCheck, facts } from '@restate-preflight/core'
import { rejectedDeployments, restate } from '@restate-preflight/core/helpers'
import { reportable } from '../../calls.ts'

export const protocolSupported = defineCheck({
  id: 'services/protocol-supported',
  should: 'the SDK of every service is new enough for the server',
  tags: ['services'],
  severity: 'high',
  settleMs: 0,
  facts: { api: facts.adminApi, deployments: facts.deployments, services: facts.services },
  messages: {
    deprecated: {
      summary: 'The SDK of {services} is too old for Restate {version}',
      outage: 'all calls to {services} fail',
      details:
        'Deployment {deployment} at {uri} ({sdk}) supports service protocols up to {protocol}, but new calls need {needed}.',
      impact: 'Every new call is rejected with HTTP 400 or RT0020, because the SDK is too old.',
      fix: [
        {
          text: 'Upgrade the SDK, start the service at a new address, and register it. Use that address for <URL>:',
          command: restate('deployments', 'register', '<URL>'),
        },
      ],
    },
  },
  run({ facts: { api, deployments, services }, report }) {
    for (const rejected of reportable(rejectedDeployments(api.version, deployments, services))) {
      const { id, address, sdk, maxProtocol } = rejected.deployment
      report(
        'deprecated',
        {
          services: rejected.services,
          version: api.version,
          deployment: id,
          uri: address,
          sdk: sdk ?? 'unknown SDK',
          protocol: maxProtocol,
          needed: rejected.neededProtocol,
        },
        { key: id },
      )
    }
  },
})
