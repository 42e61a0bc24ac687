import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { alive, run, sourceOf } from '../../../test/runs.ts'
import { recordedSource } from '../../source.ts'

/** N2 and N3 take turns being down, so that each finding is gone when it is re-checked. */
const flapping = (snapshots: number) =>
  Array.from({ length: snapshots }, (_, index) => clusterBuilder().down(index % 2 === 0 ? 'N2' : 'N3'))

describe('a cluster in which something else fails during each re-check', () => {
  it('is inconclusive', async () => {
    const { report } = await run(sourceOf(...flapping(50)).source, [alive])
    expect(report).toMatchObject({
      verdict: 'inconclusive',
      gate: { exitCode: 3 },
      checks: [{ outcome: 'unknown', reason: expect.stringContaining('RP6008') }],
    })
  })

  it('is also inconclusive if the saved snapshots are checked', async () => {
    const { recording } = await run(sourceOf(...flapping(50)).source, [alive])
    const { report } = await run(recordedSource(recording), [alive])
    expect(report.verdict).toBe('inconclusive')
  })

  it('passes if it recovers during the last round', async () => {
    const { source, requests } = sourceOf(...flapping(9), clusterBuilder())
    const { report } = await run(source, [alive])
    expect(report.verdict).toBe('ok')
    expect(requests).toHaveLength(10)
  })
})
