import { facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import { clusterBuilder, withExternalMetadata } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { answerFor } from '../../test/answers.ts'

const failing = (failed: number) =>
  withExternalMetadata(clusterBuilder()).set(facts.writeCounts, [
    { node: 'N1', generation: 1, completed: 9, failed, isRecent: true },
  ])

const restart = (node: number) => ({ step: 'restart', nodes: new Set([node]) }) as const

it.each([
  ['refuses writes', 3, 6_000, 'metadata-writes-refused'],
  ['may refuse writes', 6, 2_000, 'metadata-writes-in-doubt'],
])('lets only a node that is down restart while the store %s', (_, failedBefore, agoMs, rule) => {
  const snapshot = failing(failedBefore).down('N3').build()
  const earlier = [{ snapshot, lifecycle: lifecycleOf(snapshot), agoMs }]
  expect(answerFor(failing(7), restart(1), { earlier }).rule).toBe(rule)
  expect(answerFor(failing(7).down('N3'), restart(3), { earlier }).answer).toBe('yes')
})

it('does not wait for another read of a recording with failed writes', () => {
  expect(answerFor(failing(7), restart(1)).answer).toBe('yes')
})

it('does not take counters that cannot be read as failed writes', () => {
  const builder = failing(0).lose(facts.writeCounts)
  const snapshot = builder.build()
  const earlier = [{ snapshot, lifecycle: lifecycleOf(snapshot), agoMs: 6_000 }]
  expect(answerFor(builder, restart(1), { earlier }).answer).toBe('yes')
})
