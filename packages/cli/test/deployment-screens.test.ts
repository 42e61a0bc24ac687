import { parseManifest } from '@restate-preflight/cluster/deployments'
import { facts } from '@restate-preflight/core'
import { deploymentFacts, type Recording } from '@restate-preflight/core/host'
import { canIDeployment, type DeploymentQuestion } from '@restate-preflight/deployments'
import { recordedSource, systemClock } from '@restate-preflight/engine'
import {
  type ClusterBuilder,
  clusterBuilder,
  deployment,
  handlerOutcomes,
  invocations,
  openCalls,
  outcomes,
  service,
} from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { onSameCluster } from '../src/advice/same-cluster.ts'
import { gapsIn, readsWith, singleGaps } from './gaps.ts'

const { canIDeploymentPretty } = await import('@restate-preflight/deployments')

const manifestOf = (handlers: readonly string[], ingressPrivate = false) => {
  const services = [
    { name: 'Cart', ty: 'SERVICE', ingressPrivate, handlers: handlers.map((name) => ({ name })) },
  ]
  return parseManifest(JSON.stringify({ minProtocolVersion: 5, maxProtocolVersion: 7, services }), 'manifest')
}

const shop = (): ClusterBuilder =>
  clusterBuilder()
    .set(facts.adminApi, { address: 'http://restate:9070', version: '1.8.1' })
    .set(
      facts.deployments,
      ['dp_11aQ', 'dp_14Ls', 'dp_17cW'].map((id, index) =>
        deployment({ id, address: `http://cart-v${5 + index}:9080/` }),
      ),
    )
    .set(facts.services, [
      service({ deployment: 'dp_17cW' }),
      service({ name: 'Checkout', deployment: 'dp_17cW' }),
    ])
    .set(facts.outcomes, outcomes([handlerOutcomes()]))
    .set(facts.subscriptions, [])
    .set(deploymentFacts.attempts, {})
    .set(
      facts.invocations,
      invocations([openCalls({ deployment: 'dp_14Ls', count: 3, oldestSeconds: 7_200 })]),
    )

const registering = (handlers: readonly string[], wasPrivate = false): ClusterBuilder =>
  shop().set(deploymentFacts.registration, {
    latest: manifestOf(['add', 'expire'], wasPrivate).services.map((one) => ({
      ...one,
      deployment: 'dp_17cW',
    })),
    outcome: { kind: 'new', manifest: manifestOf(handlers) },
  })

const register = (address: string, ...accept: readonly string[]): DeploymentQuestion => ({
  step: 'register',
  address,
  accept,
})
const scheduled = openCalls({
  handler: 'expire',
  deployment: null,
  status: 'scheduled',
  count: 41,
  lastDueInSeconds: 518_400,
})
const expired = handlerOutcomes({
  handler: 'expire',
  callers: [
    { kind: 'service', name: 'Checkout', count: 940, lastSeconds: 1 },
    { kind: 'ingress', name: null, count: 3, lastSeconds: 7_200 },
  ],
})
const [v8, v9, v10] = ['http://cart-v8:9080', 'http://cart-v9:9080', 'http://cart-v10:9080']

const screens: Readonly<Record<string, readonly [ClusterBuilder, DeploymentQuestion]>> = {
  [`register ${v8}`]: [registering(['add']).set(facts.invocations, invocations([scheduled])), register(v8)],
  [`register ${v9} --accept public:Cart`]: [
    registering(['add', 'expire', 'view'], true),
    register(v9, 'public:Cart'),
  ],
  [`register ${v9}`]: [
    registering(['add'], true).lose(facts.subscriptions, undefined, 'RP2423'),
    register(v9),
  ],
  [`register ${v10}`]: [registering(['add']).set(facts.outcomes, outcomes([expired])), register(v10)],
  [`register ${v10} --used-within 1h`]: [
    registering(['add']).set(facts.outcomes, outcomes()).set(facts.invocations, invocations()),
    { step: 'register', address: v10, accept: [], usedWithinMs: 3_600_000 },
  ],
  'remove deployment dp_14Ls': [shop(), { step: 'remove-deployment', deployment: 'dp_14Ls' }],
  'remove deployment dp_11aQ': [shop(), { step: 'remove-deployment', deployment: 'dp_11aQ' }],
  'remove deployment --unused': [shop(), { step: 'remove-deployment', deployment: null }],
}

const ask = (question: DeploymentQuestion, recording: Recording) =>
  canIDeployment({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    source: { ...recordedSource(recording), live: true },
    question,
    signal: new AbortController().signal,
    clock: { ...systemClock, sleep: async () => undefined },
  })

it.each(Object.entries(screens))(
  'less knowledge gives no better answer to %s',
  async (_, [cluster, question]) => {
    const snapshot = cluster.build()
    const full = await ask(question, snapshot)
    const better = []
    for (const gaps of [...(await gapsIn(snapshot)), ...singleGaps(snapshot)])
      for (const reads of readsWith(snapshot, gaps)) {
        const { answer, unused } = await ask(question, reads)
        if (answer === 'yes' && (full.answer !== 'yes' || (unused?.length ?? 0) > (full.unused?.length ?? 0)))
          better.push(gaps)
      }
    expect(better).toEqual([])
  },
)

it('shows the answers about deployments as in the golden file', async () => {
  const texts = Object.entries(screens).map(async ([words, [cluster, question]]) => {
    const report = await ask(question, cluster.build())
    const copied = onSameCluster(report, {}, { addresses: [], addressMap: {}, tls: {} })
    return `${`── can-i ${words} `.padEnd(80, '─')}\n${canIDeploymentPretty(copied, { width: 80 })}`
  })
  await expect((await Promise.all(texts)).join('\n')).toMatchFileSnapshot('./screens/deployments.txt')
})
