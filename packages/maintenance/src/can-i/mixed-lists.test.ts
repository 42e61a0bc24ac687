/** An exception that holds for all nodes or consequences must not apply if it only holds for some. */
import { type Effect, facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import type { NodeView } from '@restate-preflight/core/model'
import {
  clusterBuilder,
  type ClusterBuilder,
  seeingDead,
  withExternalMetadata,
} from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { answerFor, bannedBy, withoutResult, applyRule } from '../../test/answers.ts'
import { changeNodes, freezeElection, setChains, storedOn } from '../../test/changes.ts'
import { fiveNodes } from '../../test/five-nodes.ts'
import { nodeDisputed } from './disputed.ts'
import type { Question } from '../question/question.ts'
import { rules } from './rules.ts'
import type { KnownSituation } from '../question/situation.ts'
import { nodeNotReady, recheckForReplicas } from './stopping.ts'
import { memberStuck } from './weak-members.ts'

const stop = (...nodes: readonly number[]): Question => ({ step: 'stop', nodes: new Set(nodes) })

const withoutLeader = (partition: number): ClusterBuilder => {
  const follower = { plannedMode: 'follower', effectiveMode: 'follower' } as const
  const demote = (node: NodeView): NodeView => {
    if (node.state === 'dead') return node
    return {
      ...node,
      partitions: node.partitions.map((own) =>
        own.partitionId === partition ? { ...own, ...follower } : own,
      ),
    }
  }
  const cluster = clusterBuilder()
  for (const admin of ['N1', 'N2', 'N3'])
    cluster.change(facts.clusterState, (view) => ({ ...view, nodes: view.nodes.map(demote) }), admin)
  return cluster
}

it.for([
  [[], 'no'],
  [['check:acme/a'], 'no'],
  [['check:acme/a', 'check:acme/b'], 'yes'],
] as const)('with %j of two consequences accepted, answers %s', ([accepted, expected]) => {
  expect(answerFor(clusterBuilder(), { ...stop(1), accepted }, bannedBy('acme/a', 'acme/b')).answer).toBe(
    expected,
  )
})

it.for([
  [[], true],
  [[4, 5], true],
  [[5], false],
] as const)('only ignores a check without a result if all of %j are down', ([nodes, isInDoubt]) => {
  const { situation } = answerFor(clusterBuilder({ nodes: 5 }).down('N5'), stop(...nodes), withoutResult)
  const rule = rules.find(({ name }) => name === 'check-without-result') ?? expect.unreachable()
  expect(rule.judge(situation) !== null).toBe(isInDoubt)
})

it.for([
  [[2, 3], true],
  [[2], false],
] as const)('waits for an election among %j only if a replica stays', ([replicaSet, isWaiting]) => {
  const cluster = withoutLeader(1).change(
    facts.epoch,
    (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet } },
    '1',
  )
  const snapshot = cluster.build()
  const earlier = [{ snapshot, lifecycle: lifecycleOf(snapshot), agoMs: 100 }]
  const { situation } = answerFor(cluster, stop(2), { earlier })
  const rule = rules.find(({ name }) => name === 'leaders-changing') ?? expect.unreachable()
  expect(rule.judge(situation) !== null).toBe(isWaiting)
})

const pausing = (...nodes: readonly number[]): Question => ({
  step: 'restart',
  nodes: new Set(nodes),
  downtimeMs: 120_000,
})
const inMemory = { kind: 'in-memory', params: '0' } as const

it.for([
  ['nothing is lost', clusterBuilder(), 'yes'],
  [
    'one log has a segment in memory',
    setChains(clusterBuilder(), (log) => [...(log === 0 ? [inMemory] : []), storedOn(1, 2, 3)]),
    'no',
  ],
  ['one of the partitions has a frozen election', freezeElection(clusterBuilder(), 0), 'no'],
] as const)('answers a restart of two nodes with an accepted pause if %s', ([, builder, answer]) => {
  expect(answerFor(builder, pausing(1, 2)).answer).toBe(answer)
})

it.for([
  [[3], null],
  [[1, 3], 'no'],
] as const)('refuses %j without the metadata store if one of them runs', ([nodes, answer]) => {
  const builder = withExternalMetadata(clusterBuilder())
  for (const node of ['N1', 'N2']) builder.lose(facts.linearizableRead, node, 'RP4099')
  expect(applyRule('metadata-store-silent', builder.down('N3'), stop(...nodes))?.answer ?? null).toBe(answer)
})

it.for([
  [[2, 3], 'not-now'],
  [[1, 2], null],
] as const)('waits for the ingress of N1 unless it is among %j', ([nodes, answer]) => {
  const builder = clusterBuilder({ nodes: 5 }).refusing('N1', 503)
  expect(applyRule('calls-hang', builder, stop(...nodes))?.answer ?? null).toBe(answer)
})

it('does not count a probe through the ingress that stops', () => {
  const builder = clusterBuilder().change(facts.probes, (probes) => ({
    ...probes,
    ingresses: probes.ingresses.slice(0, 1),
  }))
  expect(answerFor(builder, stop(1)).notes).toContain('Calls were not tried.')
  expect(answerFor(builder, stop(2)).notes).not.toContain('Calls were not tried.')
})

it('does not blame a broken connection of the node that stops', () => {
  const builder = freezeElection(clusterBuilder(), 1).change(facts.clusterState, seeingDead(2), 'N1')
  expect(applyRule('connection-broken', builder, stop(2))).toBeNull()
})

it('does not blame a crashing replica of a partition that keeps working', () => {
  const crashing = (partition: number) =>
    freezeElection(clusterBuilder(), 0).set(facts.crashingReplicas, [{ node: 'N2', partition, errors: 5 }])
  expect(applyRule('replica-crashing', crashing(0), stop(1))?.answer).toBe('no')
  expect(applyRule('replica-crashing', crashing(1), stop(1))).toBeNull()
})

it.for([
  ['is down', clusterBuilder().down('N3')],
  [
    'has a failed role',
    clusterBuilder().change(facts.ident, (ident) => ({ ...ident, workerStatus: 'failsafe' as const }), 'N3'),
  ],
] as const)('does not ask to repair one of the nodes that stop, which %s', ([, builder]) => {
  expect(answerFor(builder, stop(2, 3)).nextSteps.map(({ command }) => command)).toEqual([
    'restate-preflight can-i stop --max',
  ])
})

it('offers to add a standby metadata server, and does not take it for a lost member', () => {
  const builder = changeNodes(clusterBuilder({ nodes: 4 }), { 4: { metadataServerState: 'standby' } })
  builder.change(facts.ident, (ident) => ({ ...ident, metadataServerStatus: 'standby' as const }), 'N4')
  expect(answerFor(builder, stop(1)).nextSteps.map(({ command }) => command)).toEqual([
    'restatectl metadata-server add-node N4',
  ])
})

/** A stop of N1 that has to wait for these nodes. */
const waitingFor = (...dependsOn: Effect['dependsOn']): KnownSituation => {
  const { situation } = answerFor(clusterBuilder({ nodes: 4 }), stop(1))
  if ('unread' in situation) return expect.unreachable()
  return { ...situation, effect: { answer: 'not-now', blockers: [], dependsOn } }
}

it.for([
  ['N2', 'the cluster would need n2 (N2), but gossip on n1 (N1) does not count it as alive'],
  ['N4', undefined],
] as const)('only blames gossip about %s if that node is needed', ([node, because]) => {
  const situation = waitingFor({ subsystem: 'logs', node: 'N2' }, { subsystem: 'logs', node: 'N3' })
  const disputes = new Map([[node, { deniedBy: ['N1'], clock: null }]])
  expect(nodeDisputed({ ...situation, parts: { ...situation.parts, disputes } })?.because).toBe(because)
})

it('reads again without --wait only if it waits for nothing but replicas', () => {
  const replica = { subsystem: 'partitions', node: 'N2' } as const
  expect(nodeNotReady(waitingFor(replica))?.recheckMs).toBe(1_000)
  expect(nodeNotReady(waitingFor(replica, { subsystem: 'logs', node: 'N3' }))?.recheckMs).toBeUndefined()
})

it('reads again if one replica is not ready', () => {
  const situation = waitingFor()
  const late =
    situation.components.find(({ subsystem }) => subsystem === 'partitions') ?? expect.unreachable()
  const components = [...situation.components, { ...late, nodes: new Map([[2, 'arriving' as const]]) }]
  expect([recheckForReplicas(situation), recheckForReplicas({ ...situation, components })]).toEqual([
    undefined,
    1_000,
  ])
})

it.for([
  ['restart', 'disabled'],
  ['restart', 'data-loss'],
  ['upgrade', 'disabled'],
] as const)('refuses the %s of a log server with the state %s', ([step, storageState]) => {
  const builder = changeNodes(clusterBuilder(), { 1: { storageState } })
  expect(applyRule('node-would-exit', builder, { step, nodes: new Set([1]) })?.consequences).toEqual([
    'storage-state',
  ])
})

it('keeps the reason of a yes if the Kubernetes node runs a node of the cluster', () => {
  expect(answerFor(clusterBuilder(), { ...stop(1), kubeNode: 'worker' }).because).toBe(
    'everything keeps working on n2 (N2) and n3 (N3)',
  )
})

it('has no notes and no objection if no node stops', () => {
  expect(
    answerFor(clusterBuilder({ nodes: 1 }).lose(facts.probes), { ...stop(), kubeNode: 'worker' }),
  ).toMatchObject({
    answer: 'yes',
    because: 'no node of this cluster runs on worker',
    notes: [],
  })
})

it('does not warn that no other node can stop if one can', () => {
  const builder = fiveNodes()
  for (const { key } of builder.build().nodes)
    builder.set(facts.settings, { 'worker.snapshots.destination': null }, key)
  expect(answerFor(builder, stop(5))).toMatchObject({ answer: 'yes', notes: [] })
})

it('does not name a Kubernetes node in an answer about the largest sets', () => {
  expect(answerFor(clusterBuilder(), { ...stop(), withLargest: true }).because).not.toContain('runs on')
})

it.for([
  ['metadata', 'not-now'],
  ['partitions', undefined],
] as const)('only blames a stuck member if the metadata store needs it: %s', ([subsystem, answer]) => {
  const situation = waitingFor({ subsystem, node: 'N3' })
  const members = [{ node: 'N3', state: 'stuck' }] as unknown as NonNullable<
    KnownSituation['parts']['members']
  >
  expect(memberStuck({ ...situation, parts: { ...situation.parts, members } })?.answer).toBe(answer)
})
