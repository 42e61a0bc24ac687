import { facts } from '@restate-preflight/core'
import { deployment } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withCart } from '../../../test/with-services.ts'
import { protocolSupported } from './protocol-supported.ts'

const old = deployment({ minProtocol: 1, maxProtocol: 4, sdk: null })
const on = (version: string) =>
  withCart()
    .set(facts.deployments, [old])
    .change(facts.adminApi, (api) => ({ ...api, version }))

checkTester(protocolSupported, {
  passes: [
    {
      name: 'an SDK with protocol 5',
      snapshot: withCart().set(facts.deployments, [deployment({ maxProtocol: 5 })]),
    },
    {
      name: 'an old SDK in a deployment that gets no new calls',
      snapshot: withCart().set(facts.deployments, [{ ...old, id: 'dp_0' }, deployment()]),
    },
    { name: 'an old SDK before Restate 1.6', snapshot: on('1.5.3') },
  ],
  finds: ['1.6.0', '1.10.0'].map((version) => ({
    name: `an old SDK on Restate ${version}`,
    snapshot: on(version),
    findings: [
      {
        message: 'deprecated',
        targets: ['cluster'],
        severity: 'high',
        data: { services: ['Cart'], protocol: 4, needed: 5 },
      },
    ],
  })),
})
