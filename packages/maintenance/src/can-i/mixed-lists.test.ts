/** An exception that holds for all nodes or consequences must not apply if it only holds for some. */
import { facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import type { NodeView } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { answerFor } from '../../test/answers.ts'
import { type Judged, noDetails, type Question } from './question.ts'
import { rules } from './rules.ts'

const stop = (...nodes: readonly number[]): Question => ({ step: 'stop', nodes: new Set(nodes) })
const objection = (answer: Judged['answer']): Judged => ({ ...noDetails, answer, because: 'of a check' })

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
  const danger: Judged = { ...objection('no'), consequences: ['check:acme/a', 'check:acme/b'] }
  expect(answerFor(clusterBuilder(), { ...stop(1), accepted }, { danger }).answer).toBe(expected)
})

it.for([
  [[], true],
  [[4, 5], true],
  [[5], false],
] as const)('only ignores a check without a result if all of %j are down', ([nodes, isInDoubt]) => {
  const { situation } = answerFor(clusterBuilder({ nodes: 5 }).down('N5'), stop(...nodes), {
    doubt: objection('not-now'),
  })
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
