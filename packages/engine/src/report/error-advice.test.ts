import { defineCheck } from '@restate-preflight/core'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { run, sourceOf } from '../../test/runs.ts'

const undecided = defineCheck({
  id: 'test/undecided',
  should: 'the data is known',
  facts: {},
  run: ({ unknown }) => unknown('no admin node has a fresh view of the partitions'),
})

const adviceIn = async (builder: ClusterBuilder) => {
  const { report } = await run(sourceOf(builder).source, [undecided], 'off')
  return report.checks.find(({ id }) => id === undecided.id)?.unknown[0]?.error.actions?.[0]?.text
}

it('speaks of nodes that do not answer only if there are any', async () => {
  expect(await adviceIn(clusterBuilder().down('N3'))).toMatch(/^If a node does not answer/)
  expect(await adviceIn(clusterBuilder())).toMatch(/^If a node has just started/)
})
