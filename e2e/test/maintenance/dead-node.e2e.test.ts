// @module-tag clusters
import { expect, it } from 'vitest'
import {
  askToRemove,
  followSteps,
  listNodesToRemove,
  loseNodes,
  removeNodes,
  startWithCounters,
} from './removal.ts'

it('keeps all calls if a running and a dead node should leave, and leads to the removal of the dead one', async () => {
  const { cluster, witness } = await startWithCounters()
  const dead = (await cluster.nodeIds()).get('n3') ?? ''
  await loseNodes(cluster, 'n3')
  await witness.expectCalls()

  const first = await askToRemove(cluster, 'n2', 'n3')
  expect(first.answer).toBe('no')
  await followSteps(first)
  await cluster.waitUntilServing()
  await witness.expectCallsAcrossRestart()

  expect(listNodesToRemove(first.nextSteps)).toEqual([dead])
  await removeNodes(cluster, dead)
  await witness.expectCallsAcrossRestart()
})
