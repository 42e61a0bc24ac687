import { errorRecord, facts } from '@restate-preflight/core'
import type { OperatorResource, OperatorView } from '@restate-preflight/core/model'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { operatorReady } from './operator-ready.ts'

const nowMs = Date.parse(clusterBuilder().build().endedAt)
const cluster = (state: OperatorResource['state'], seconds: number): OperatorResource => ({
  kind: 'RestateCluster',
  name: 'restate',
  namespace: null,
  state,
  reason: state === 'failed' ? 'FailedReconcile' : null,
  explanation: null,
  since: new Date(nowMs - seconds * 1_000).toISOString(),
})
const cart = (seconds: number): OperatorResource => ({
  ...cluster('waiting', seconds),
  kind: 'RestateDeployment',
  name: 'cart',
  namespace: 'shop',
  reason: 'ClusterNotReady',
})
const operated = (resources: OperatorView['resources'], unread: OperatorView['unread'] = []) =>
  clusterBuilder().set(facts.pods, { pods: [], error: null, operator: { resources, unread } })
const unreadFor = (code: 'RP2503' | 'RP2504') =>
  operated([cluster('ready', 900)], [{ kind: 'RestateDeployment', error: errorRecord(code) }])

checkTester(operatorReady, {
  passes: [{ name: 'a cluster that is Ready', snapshot: operated([cluster('ready', 900)]) }],
  finds: (
    [
      ['an error that repeats', cluster('failed', 70), 'cluster-not-ready', 'high'],
      ['a single error', cluster('failed', 20), 'cluster-not-ready', 'info'],
      ['a rolling restart', cluster('waiting', 200), 'cluster-not-ready', 'info'],
      ['a cluster that keeps waiting', cluster('waiting', 400), 'cluster-not-ready', 'medium'],
      ['a release in progress', cart(90), 'deployment-not-ready', 'info'],
      ['a refused release', { ...cart(90), state: 'failed' }, 'deployment-not-ready', 'medium'],
      ['a release that is stuck', cart(400), 'deployment-not-ready', 'medium'],
    ] as const
  ).map(([name, resource, message, severity]) => ({
    name: `${name}, as ${severity}`,
    snapshot: operated([resource]),
    findings: [{ message, severity, targets: ['cluster'] }],
  })),
  unknown: [{ name: 'an error of Kubernetes', snapshot: unreadFor('RP2504'), targets: ['cluster'] }],
  skipped: [
    { name: 'a cluster outside of Kubernetes', snapshot: clusterBuilder() },
    { name: 'a cluster without the operator', snapshot: operated([]) },
    { name: 'a missing permission', snapshot: unreadFor('RP2503') },
  ],
})
