import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openCluster, parseAddresses } from '@restate-preflight/cluster'
import { defineCheck, facts, type Snapshot } from '@restate-preflight/core'
import { evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import { scenarios, simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'

const threeNodesAnswer = defineCheck({
  id: 'acme/three-nodes-answer',
  should: 'three nodes answer',
  facts: { idents: facts.ident },
  absence: { judged: ['idents'] },
  run({ available, report }) {
    const { size } = available('idents')
    if (size < 3) report(`Only ${size} nodes answer`)
  },
})

const look = async (simulated: SimulatedCluster): Promise<Snapshot> => {
  await using cluster = openCluster({ addresses: parseAddresses(simulated.addresses[0] ?? '') })
  return await cluster.collect()
}

const outcomes = (snapshot: Snapshot): readonly string[] =>
  evaluateCheck(threeNodesAnswer, { snapshot, lifecycle: lifecycleOf(snapshot), options: {} }).map(
    ({ outcome }) => outcome.kind,
  )

await test('passes on a cluster that serves', async () => {
  await using simulated = await simulate()
  assert.deepEqual(outcomes(await look(simulated)), ['pass'])
})

await test('finds a node that was killed', async () => {
  const { cluster, steps } = scenarios['node-killed']
  await using simulated = await simulate({ ...cluster, from: 'waiting' })
  await simulated.run(steps)
  assert.deepEqual(outcomes(await look(simulated)), ['finding'])
})
