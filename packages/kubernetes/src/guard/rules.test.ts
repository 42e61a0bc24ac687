import type { V1PodDisruptionBudget } from '@kubernetes/client-node'
import { facts } from '@restate-preflight/core'
import { storedCalls } from '@restate-preflight/core/host'
import { addressOf, clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { entry, lost, nowMs, pod, podWithStatus, statefulSet } from '../../test/guard-objects.ts'
import {
  alone,
  cluster,
  degraded,
  evict,
  forbidden,
  hangs,
  hung,
  nothingAnswers,
  official,
  remove,
  rollout,
  scale,
  type Scene,
  supported,
  tooOld,
  verdictIn,
} from '../../test/guard-scenes.ts'
import { answerRules, changeRules, nodeRules, objectRules, ownNodeRules } from './rules.ts'
import type { PodEntry } from './state.ts'

const terminating = { deletionTimestamp: new Date(nowMs) }
const second = { uid: 'second' }
const served = (seconds: number): PodEntry => ({ ...entry(1, 100), servesAt: entry(1, seconds).at })
const allowStop = (value: string) => ({ annotations: { 'restate-preflight/allow-stop': value } })
const allowReplicas = (value: string) => ({ 'restate-preflight/allow-replicas': value })
const budget = (disruptionsAllowed: number, app = 'restate'): V1PodDisruptionBudget => ({
  metadata: { name: 'restate' },
  spec: { selector: { matchLabels: { app } } },
  status: { disruptionsAllowed, currentHealthy: 3, desiredHealthy: 2, expectedPods: 3 },
})
const addressed = [0, 1, 2].map((n) => ({ ...pod(n), advertisedAddress: addressOf(n + 1) }))
/** A fourth node that has nothing and gets nothing. */
const drained = cluster()
  .change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: [
      ...configuration.nodes,
      ...configuration.nodes.slice(0, 1).map((node) => ({
        ...node,
        id: 4,
        name: 'restate-3',
        metadataServerState: 'standby' as const,
        storageState: 'read-only' as const,
        workerState: 'draining' as const,
      })),
    ],
  }))
  .nodes((nodes) => [
    ...nodes,
    { key: 'N4', id: 4, name: 'restate-3', address: addressOf(4), registered: true },
  ])

const withOldCall = (scene: Scene): Scene => ({
  ...scene,
  restate: (scene.restate ?? cluster()).set(storedCalls, {
    started: [{ protocol: 2, deployment: 'dp_1', count: 1, example: 'inv_1' }],
    unmigrated: { total: 1, largest: 1 },
  }),
})
const brokenProxy = { replies: [hangs], otherReplies: { 1: hangs, 2: hangs }, restate: nothingAnswers }
const table: readonly (readonly [title: string, Scene, verdict: string])[] = [
  ['an eviction in a healthy cluster', {}, 'safe by can-i'],
  ['a deletion in a healthy cluster', { change: remove() }, 'safe by can-i'],
  ['the first pod of an upgrade from a version that is too old', forbidden, 'denied by upgrade'],
  [
    'an upgrade that skips a minor version',
    rollout(['1.6.2'], official('1.6'), official('1.8')),
    'denied by upgrade',
  ],
  ['an upgrade from the tag latest', tooOld(official('latest'), official('1.8.1')), 'denied by upgrade'],
  [
    'an upgrade from a mirror, with a port, a suffix and a digest',
    tooOld('hub:5000/restate:1.7.2', 'hub:5000/restate:v1.8.1-shop@sha256:ab12'),
    'denied by upgrade',
  ],
  ['an upgrade that would end a call', withOldCall(supported()), 'denied by upgrade'],
  [
    'a forbidden upgrade while a process waits to join',
    { ...forbidden, restate: tooOld('', '').restate?.waiting(4) ?? expect.unreachable() },
    'denied by upgrade',
  ],
  ['a supported upgrade', supported(), 'safe by can-i'],
  ['an upgrade to the version in between', tooOld(official('1.7.2'), official('1.7.12')), 'safe by can-i'],
  [
    'an upgrade to a version that is not in the table',
    rollout(['1.8.1'], official('1.8.1'), official('1.9.0')),
    'safe by can-i',
  ],
  [
    'a pod that keeps its image because of the partition',
    tooOld(official('1.7.2'), official('1.8.1'), 1),
    'safe by can-i',
  ],
  ['a tag without a version', tooOld(official('1.7.2'), official('latest')), 'safe by can-i'],
  ['an image with its own numbers', tooOld('shop/restate:3.0.0', 'shop/restate:5.0.0'), 'safe by can-i'],
  [
    'a later pod of a forbidden upgrade',
    rollout(['1.7.2', '1.7.2', '1.8.1'], official('1.7.2'), official('1.8.1')),
    'safe by can-i',
  ],
  ['a restart with the same image', tooOld(official('1.8.1'), official('1.8.1')), 'safe by can-i'],
  ['a rollback', rollout(['1.8.1'], official('1.8.1'), official('1.6.2')), 'safe by can-i'],
  [
    'a rollback of the first pod',
    withOldCall(rollout(['1.8.1', '1.7.2', '1.7.2'], official('1.8.1'), official('1.7.2'))),
    'safe by can-i',
  ],
  ['another node is down', { restate: degraded }, 'denied by can-i'],
  ['its own node is down', { change: evict(pod(2)), restate: degraded }, 'safe by can-i'],
  [
    'the pod is terminating',
    { change: remove(pod(0, terminating)), restate: degraded },
    'exempt by terminating',
  ],
  [
    'its container does not run',
    { change: evict({ ...pod(0), running: false }), restate: degraded },
    'anyway by not-running',
  ],
  [
    'its machine is lost',
    { change: evict(podWithStatus(lost)), restate: degraded },
    'anyway by machine-lost',
  ],
  ['its node hangs', { replies: [hangs], restate: hung(cluster().down('N3')) }, 'anyway by not-working'],
  [
    'its node hangs, a second one is still asked, and the third answers',
    {
      replies: [hangs],
      otherReplies: { 1: new Promise(() => undefined) },
      restate: hung(cluster()),
    },
    'anyway by not-working',
  ],
  ['all nodes seem to hang, as behind a broken proxy', brokenProxy, 'denied by nodes-unread'],
  ['the only node seems to hang', { ...alone, replies: [hangs] }, 'denied by nodes-unread'],
  [
    'all nodes hang, and the kubelet agrees',
    { ...brokenProxy, change: evict({ ...pod(0), ready: false }) },
    'anyway by not-working',
  ],
  [
    'all nodes seem to hang, and the pod has the override',
    { ...brokenProxy, change: evict(pod(0, allowStop('true'))) },
    'anyway by override',
  ],
  [
    'all nodes seem to hang in a deleted namespace',
    { ...brokenProxy, isNamespaceDeleted: true },
    'exempt by cleanup',
  ],
  [
    'the pod is only not Ready',
    { change: evict({ ...pod(0), ready: false }), restate: degraded },
    'denied by can-i',
  ],
  [
    'the pod has the override',
    { change: evict(pod(0, allowStop('true'))), restate: degraded },
    'anyway by override',
  ],
  [
    'the override is false',
    { change: evict(pod(0, allowStop('false'))), restate: degraded },
    'denied by can-i',
  ],

  [
    'the garbage collector asks',
    {
      change: remove(pod(0), 'system:serviceaccount:kube-system:generic-garbage-collector'),
      restate: degraded,
    },
    'exempt by cleanup',
  ],
  ['the namespace is being deleted', { isNamespaceDeleted: true, restate: degraded }, 'exempt by cleanup'],
  ['the StatefulSet is gone', { statefulSet: null, restate: degraded }, 'exempt by cleanup'],
  [
    'the StatefulSet was replaced',
    { statefulSet: statefulSet(3, second), restate: degraded },
    'exempt by cleanup',
  ],
  [
    'the StatefulSet is being deleted',
    { statefulSet: statefulSet(3, terminating), restate: degraded },
    'exempt by cleanup',
  ],
  [
    'the StatefulSet leaves its pods behind',
    { statefulSet: statefulSet(3, { ...terminating, finalizers: ['orphan'] }), restate: degraded },
    'denied by can-i',
  ],
  [
    'the pod was left behind',
    { change: evict(pod(0, { ownerReferences: [] })), statefulSet: null, restate: degraded },
    'denied by can-i',
  ],

  ['another pod was just approved', { approvals: [entry(1)] }, 'denied by can-i'],
  ['the same pod was just approved', { approvals: [entry(0, 9)] }, 'exempt by approved'],
  ['the same pod was approved a while ago', { approvals: [entry(0, 10)] }, 'safe by can-i'],
  ['another pod was approved after it', { approvals: [entry(0, 2), entry(1)] }, 'denied by can-i'],
  ['an approval was never used', { approvals: [entry(1, 45)] }, 'safe by can-i'],
  [
    'another pod is terminating without an approval',
    { pods: [pod(0), pod(1, terminating), pod(2)] },
    'denied by can-i',
  ],
  [
    'an approved pod is not recreated yet',
    { approvals: [entry(1, 100)], pods: [pod(0), pod(2)] },
    'denied by can-i',
  ],
  [
    'its successor does not run yet',
    { approvals: [entry(1, 100)], pods: [pod(0), { ...pod(1, second), running: false }, pod(2)] },
    'denied by can-i',
  ],
  [
    'its successor has just begun to serve',
    { approvals: [entry(1, 100)], pods: [pod(0), pod(1, second), pod(2)] },
    'denied by can-i',
  ],
  [
    'its successor has served for 14 s',
    { approvals: [served(14)], pods: [pod(0), pod(1, second), pod(2)] },
    'denied by can-i',
  ],
  [
    'its successor has served for 15 s',
    { approvals: [served(15)], pods: [pod(0), pod(1, second), pod(2)] },
    'safe by can-i',
  ],
  ['its approval has expired', { approvals: [entry(1, 600)], pods: [pod(0), pod(2)] }, 'safe by can-i'],

  [
    'it is gone after a scale-down',
    { approvals: [entry(2, 10)], pods: [pod(0), pod(1)], statefulSet: statefulSet(2) },
    'safe by can-i',
  ],

  ['the budget is used up', { budgets: [budget(0)] }, 'denied by disruption-budget'],
  ['the budget allows it', { budgets: [budget(1)] }, 'safe by can-i'],
  ['the budget of other pods is used up', { budgets: [budget(0, 'cart')] }, 'safe by can-i'],
  ['a deletion ignores the budget', { change: remove(), budgets: [budget(0)] }, 'safe by can-i'],
  [
    'the mode warn leaves the budget to Kubernetes',
    { budgets: [budget(0)], settings: { mode: 'warn' } },
    'safe by can-i',
  ],

  ['the only node', alone, 'denied by single-node'],
  ['the only node may restart', { ...alone, settings: { singleNode: 'allow' } }, 'safe by can-i'],
  [
    'the only node may restart while another process waits to join',
    { ...alone, restate: cluster(1).waiting(2), settings: { singleNode: 'allow' } },
    'safe by can-i',
  ],
  [
    'that choice is only for one node',
    { restate: degraded, settings: { singleNode: 'allow' } },
    'denied by can-i',
  ],
  [
    'that choice is not for a scale-down',
    { ...alone, change: scale(1, 0), settings: { singleNode: 'allow' } },
    'denied by can-i',
  ],

  [
    'the cluster is not provisioned',
    { restate: unprovisionedBuilder(), pods: addressed },
    'anyway by not-provisioned',
  ],
  [
    'a scale-down before provisioning also removes a pod that does not run',
    {
      change: scale(4, 2),
      restate: unprovisionedBuilder(),
      pods: [...addressed, { ...pod(3), running: false }],
    },
    'anyway by not-provisioned',
  ],
  [
    'it also removes a pod that runs, but was not read',
    { change: scale(4, 2), restate: unprovisionedBuilder(), pods: [...addressed, pod(3)] },
    'denied by nodes-unread',
  ],
  ['only other nodes wait to be provisioned', { restate: unprovisionedBuilder() }, 'denied by nodes-unread'],
  [
    'the metadata store has no quorum',
    { restate: cluster().down('N2').down('N3').lose(facts.linearizableRead, 'N1', 'RP3001') },
    'denied by metadata-unavailable',
  ],
  [
    'it has no quorum, and only one of the pods that leave is down',
    {
      change: scale(3, 0),
      restate: cluster().down('N2').down('N3').lose(facts.linearizableRead, 'N1', 'RP3001'),
    },
    'denied by metadata-unavailable',
  ],
  ['no node answers', { restate: nothingAnswers }, 'denied by nodes-unread'],
  ['Restate runs in no pod', { change: scale(3, 2), pods: [] }, 'denied by nodes-unread'],
  ['the nodes have other names', { restate: clusterBuilder() }, 'denied by other-cluster'],
  [
    'the pods set these names',
    { restate: clusterBuilder(), pods: [0, 1, 2].map((n) => ({ ...pod(n), nodeName: `n${n + 1}` })) },
    'safe by can-i',
  ],
  ['the pods have these addresses', { restate: clusterBuilder(), pods: addressed }, 'safe by can-i'],
  [
    'the nodes have other names, and the pods are their hosts',
    {
      restate: clusterBuilder().nodes((nodes) =>
        nodes.map((node, index) => ({ ...node, address: `http://restate-${index}.restate:5122` })),
      ),
    },
    'safe by can-i',
  ],
  [
    'the node has not joined',
    { change: evict(pod(3)), statefulSet: statefulSet(4), restate: degraded },
    'anyway by not-a-member',
  ],

  [
    'a scale-down removes a node that is used',
    { change: scale(4, 3), restate: cluster(4) },
    'denied by can-i',
  ],
  [
    'a scale-down removes only pods that never joined',
    { change: scale(2 ** 31 - 1, 3) },
    'anyway by not-a-member',
  ],
  ['a scale-down removes a drained node', { change: scale(4, 3), restate: drained }, 'safe by can-i'],
  ['its deletion follows', { change: remove(pod(3)), restate: drained }, 'safe by can-i'],
  ['a scale-down goes further', { change: scale(4, 2), restate: drained }, 'denied by can-i'],
  ['a scale-down has the override', { change: scale(3, 0, allowReplicas('0')) }, 'anyway by override'],
  ['the override is for another number', { change: scale(3, 0, allowReplicas('2')) }, 'denied by can-i'],
  [
    'a deletion follows that override',
    { change: remove(), statefulSet: statefulSet(0, { annotations: allowReplicas('0') }) },
    'anyway by override',
  ],
  [
    'that override does not cover the remaining pods',
    { statefulSet: statefulSet(2, { annotations: allowReplicas('2') }), restate: degraded },
    'denied by can-i',
  ],
  [
    'a deletion follows an unchecked scale-down',
    { change: remove(pod(3)), restate: cluster(4) },
    'denied by can-i',
  ],
]

describe('the rules', () => {
  it.each(table)('%s', async (_, scene, expected) => {
    const { outcome, rule } = await verdictIn(scene)
    expect(`${outcome} by ${rule}`).toBe(expected)
  })

  it('all have a case', () => {
    const names = [...changeRules, ...ownNodeRules, ...objectRules, ...nodeRules, ...answerRules].map(
      ({ name }) => name,
    )
    expect(new Set(table.map(([, , verdict]) => verdict.split(' by ')[1]))).toEqual(new Set(names))
  })

  it('give no verdict on a read that was cut short', async () => {
    await expect(verdictIn({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: 'RP1272' })
  })
})
