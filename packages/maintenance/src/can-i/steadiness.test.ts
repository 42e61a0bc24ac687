import { facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { applyRule } from '../../test/answers.ts'
import { changeEpoch } from '../../test/changes.ts'

const read = (builder: ClusterBuilder, agoMs: number) => {
  const snapshot = builder.build()
  return { snapshot, lifecycle: lifecycleOf(snapshot), agoMs }
}

const isChanging = (builder: ClusterBuilder, ...earlier: readonly ReturnType<typeof read>[]): boolean =>
  applyRule('leaders-changing', builder, { step: 'stop', nodes: new Set([3]) }, { earlier }) !== null

const beforeElection = () => changeEpoch(clusterBuilder(), 0, { epoch: '2' })

it.each([
  ['since the last read, however old that is', [read(beforeElection(), 5_000)], true],
  ['two seconds ago', [read(beforeElection(), 2_000), read(clusterBuilder(), 1_000)], true],
  ['five seconds ago', [read(beforeElection(), 5_000), read(clusterBuilder(), 4_000)], false],
])('decides whether to wait for a leader that was elected %s', (_, earlier, expected) => {
  expect(isChanging(clusterBuilder(), ...earlier)).toBe(expected)
})

it('stops waiting for a successor in the metadata store that has not tried to lead for seconds', () => {
  const claimed = changeEpoch(clusterBuilder(), 0, {
    leader: { nodeId: { id: 2, generation: 1 }, partitionId: 0 },
  })
  expect(isChanging(claimed, read(claimed, 1_000))).toBe(true)
  expect(isChanging(claimed, read(claimed, 5_000), read(claimed, 1_000))).toBe(false)
})

it('does not take an epoch that cannot be read as an election', () => {
  expect(isChanging(clusterBuilder().lose(facts.epoch, '0'), read(clusterBuilder(), 1_000))).toBe(false)
})
