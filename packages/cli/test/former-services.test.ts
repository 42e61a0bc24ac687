import { defineFact, facts } from '@restate-preflight/core'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { parseSavedSnapshot } from '../src/connect/source.ts'
import { judge } from './judge.ts'

const former = defineFact('services.deployments', async (): Promise<unknown> => [])
const greeter = {
  id: 'dp_1',
  uri: 'http://greeter:9080/',
  isUp: true,
  waiting: [{ service: 'Greeter', invocations: 2, paused: 0 }],
}

const judged = async (cluster: ClusterBuilder) => {
  for (const fact of Object.values(facts)) if (fact.scope === 'services') cluster.forget(fact)
  return judge(await parseSavedSnapshot(JSON.stringify(cluster.build()), 'old.json'), {
    select: ['services', 'health/node-alive'],
  })
}

it('keeps the verdicts of snapshots with the fact of the former services plugin', async () => {
  expect(await judged(clusterBuilder().set(former, [greeter]))).toMatchObject({ verdict: 'ok' })
  expect(await judged(clusterBuilder().lose(former, 'cluster', 'RP5007'))).toMatchObject({
    verdict: 'inconclusive',
  })
  expect(await judged(clusterBuilder().set(former, [{ ...greeter, isUp: false }]))).toMatchObject({
    verdict: 'failing',
    findings: [
      {
        fingerprint: 'services/deployments-answer:silent:cluster=cluster#dp_1',
        impact: '2 calls wait, the oldest for an unknown time.',
      },
    ],
  })
})
