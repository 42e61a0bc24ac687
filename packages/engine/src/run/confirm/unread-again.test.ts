import { defineCheck, facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { run, sourceOf } from '../../../test/runs.ts'

const fewPartitions = defineCheck({
  id: 'test/few-partitions',
  should: 'there are at most four partitions',
  severity: 'high',
  facts: { table: facts.partitionTable },
  absence: { spared: ['table'] },
  settleMs: 2_000,
  run({ look, report }) {
    const table = look('table')
    if (table.status === 'collected' && table.value.partitions.length > 4) report('Too many partitions')
  },
})

it.each([
  [
    'stands if its facts cannot be read again',
    clusterBuilder({ partitions: 8 }).lose(facts.partitionTable),
    1,
  ],
  ['is dropped if its facts show that it is over', clusterBuilder(), 0],
])('a finding %s', async (_, later, exitCode) => {
  const { report } = await run(sourceOf(clusterBuilder({ partitions: 8 }), later).source, [fewPartitions])
  expect(report.gate.exitCode).toBe(exitCode)
})
