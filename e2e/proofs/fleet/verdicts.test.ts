import { expect, it } from 'vitest'
import { doubledRuns, waitsOf } from './verdicts.ts'

const run = (cluster: string, startedAt: number, endedAt: number) => ({
  id: `${cluster}${startedAt}`,
  cluster,
  startedAt,
  endedAt,
})

it('counts the waits before, between and after runs, with and without outages', () => {
  const runs = [run('a', 70, 80), run('a', 10, 20)]
  const waits = waitsOf(['a', 'never'], runs, { from: 0, until: 100 }, [{ from: 50, until: 75 }])
  expect(waits.map(({ cluster, ms, beyondOutagesMs }) => [cluster, ms, beyondOutagesMs])).toEqual([
    ['a', 10, 10],
    ['a', 50, 30],
    ['a', 20, 20],
    ['never', 100, 75],
  ])
})

it('finds a run that overlaps another one of its cluster', () => {
  expect(doubledRuns([run('a', 0, 10), run('b', 5, 8), run('a', 9, 12), run('a', 12, 13)])).toEqual([
    run('a', 9, 12),
  ])
})
