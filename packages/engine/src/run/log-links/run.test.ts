import { defineCheck, facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { run, sourceOf } from '../../../test/runs.ts'
import { recordedSource } from '../../source.ts'

const linksWork = defineCheck({
  id: 'test/links',
  should: 'links work',
  severity: 'critical',
  settleMs: 0,
  facts: { links: facts.brokenLogLinks },
  run({ facts, report }) {
    for (const { sequencer } of facts.links) report(`${sequencer} is cut off`)
  },
})

/** The tails of log 0 on N1, its sequencer, and on the other log servers. The admin nodes have polled `polledMs` after the first snapshot. */
const withTail = (tail: number, othersTail: number, polledMs: number) => {
  const builder = clusterBuilder().change(facts.logletTails, (tails) => ({
    ...tails,
    copies: tails.copies.map((copy) =>
      copy.logId === 0 ? { ...copy, tail: copy.node === 1 ? tail : othersTail } : copy,
    ),
  }))
  for (const node of ['N1', 'N2', 'N3'])
    builder.change(facts.clusterState, (view) => ({ ...view, refreshedAgoMs: 2_000 - polledMs }), node)
  return builder.forget(facts.brokenLogLinks)
}

describe('a run that examines the links to log servers', () => {
  it('reads an idle cluster once', async () => {
    const { report, waits } = await run(sourceOf(withTail(43, 43, 0)).source, [linksWork])
    expect([report.verdict, waits]).toEqual(['ok', []])
  })

  it('passes at the first re-check if the log servers were only behind', async () => {
    const { report, waits } = await run(sourceOf(withTail(44, 43, 0), withTail(51, 50, 1_500)).source, [
      linksWork,
    ])
    expect([report.verdict, waits]).toEqual(['ok', [0]])
  })

  it('opens the report with an append that waits for 6 seconds, also from the recording', async () => {
    const live = await run(sourceOf(withTail(44, 43, 0), withTail(44, 43, 1_500)).source, [linksWork])
    expect(live.waits.reduce((sum, ms) => sum + ms)).toBe(6_000)
    expect(live.report.cluster.impact).toEqual({
      problem: 'appends from n1 (N1) do not reach n2 (N2) and n3 (N3)',
      effect: '2 of 4 partitions cannot write to their logs. Calls to their keys wait.',
      nodes: ['N1', 'N2', 'N3'],
      stoppedPartitions: 2,
    })
    const { report } = await run(recordedSource(live.recording), [linksWork])
    expect(report.verdict).toBe('failing')
    expect(report.findings).toEqual(live.report.findings)
  })
})
