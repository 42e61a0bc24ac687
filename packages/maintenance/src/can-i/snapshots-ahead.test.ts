import { facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { answerFor, applyRule } from '../../test/answers.ts'

const ahead = () =>
  clusterBuilder().change(
    facts.clusterState,
    (view) => ({
      ...view,
      nodes: view.nodes.map((node) =>
        node.state === 'alive'
          ? { ...node, partitions: node.partitions.map((one) => ({ ...one, archivedLsn: '9000' })) }
          : node,
      ),
    }),
    'N1',
  )

const stop = { step: 'stop', nodes: new Set([2]) } as const

const after = (builder: ClusterBuilder) => {
  const snapshot = builder.build()
  return { earlier: [{ snapshot, lifecycle: lifecycleOf(snapshot), agoMs: 100 }] }
}

it('reads again before it believes that a snapshot is ahead of its log', () => {
  expect(answerFor(ahead(), stop, after(clusterBuilder())).recheckMs).toBeGreaterThan(0)
  expect(answerFor(ahead(), stop, after(ahead()))).toMatchObject({
    rule: 'snapshots-ahead',
    recheckMs: undefined,
  })
})

it('keeps its yes if the log servers cannot rule out that the replicas only report late', () => {
  expect(answerFor(ahead().lose(facts.logletTails), stop).answer).toBe('yes')
})

it('keeps its yes if every worker has a replica already', () => {
  const everywhere = [0, 1, 2, 3].reduce(
    (cluster, id) =>
      cluster.change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet: [1, 2, 3] } },
        String(id),
      ),
    ahead(),
  )
  expect(answerFor(everywhere, stop).rule).not.toBe('snapshots-ahead')
})

it('believes a recording, which cannot be read again', () => {
  expect(answerFor(ahead(), stop)).toMatchObject({ rule: 'snapshots-ahead', recheckMs: undefined })
})

it('leaves a removal to its steps, which begin with the snapshots', () => {
  expect(answerFor(ahead(), { ...stop, step: 'remove' }).rule).toBe('node-still-used')
})

it('counts only the partitions whose replicas are known', () => {
  // N2 has replicas of the partitions 0, 1 and 3.
  expect(applyRule('snapshots-ahead', ahead().lose(facts.epoch, '0'), stop)?.because).toMatch(
    /^2 partitions would/,
  )
})
