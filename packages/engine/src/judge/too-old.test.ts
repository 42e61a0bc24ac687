import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { alive, run, sourceOf } from '../../test/runs.ts'

it('does not judge a cluster before 1.6, and says how to upgrade it', async () => {
  const old = clusterBuilder().change(facts.nodesConfiguration, (value) => ({
    ...value,
    nodes: value.nodes.map((node) => ({ ...node, binaryVersion: null })),
  }))
  const { report } = await run(sourceOf(old).source, [alive], 'off')
  expect(report.checks).toMatchObject([{ id: 'test/alive', outcome: 'unknown' }])
  expect(JSON.stringify(report)).toContain('Upgrade Restate to 1.6 or later, one minor version at a time.')
})
