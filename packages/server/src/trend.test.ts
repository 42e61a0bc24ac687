import { expect, it } from 'vitest'
import { buildChartTrend } from './trend.ts'

const at = (second: number) => Date.parse('2026-01-05T12:00:00Z') + 1_000 * second

it('shows a growing count as a rate, which is unknown after a restart', () => {
  const { unit, points } = buildChartTrend(
    { id: 'records-applied', title: 'records', unit: 'total', per: 'cluster' },
    [0, 50, 50, 10, 30].map((value, index) => ({ at: at(10 * index), value })),
  )
  expect(unit).toBe('per second')
  expect(points.map(({ value }) => value)).toEqual([5, 0, 2])
})

it('keeps the peaks of a long series', () => {
  const samples = Array.from({ length: 10_000 }, (_, index) => ({
    at: at(index),
    value: index === 1_234 ? 7 : 1,
  }))
  const { points } = buildChartTrend(
    { id: 'findings', title: 'findings', unit: 'count', per: 'cluster' },
    samples,
  )
  expect(points).toHaveLength(200)
  expect(points.filter(({ value }) => value === 7)).toEqual([{ at: '2026-01-05T12:20:34.000Z', value: 7 }])
})

it('has as many points for the days with one run an hour as for those with all runs', () => {
  const minutes = Array.from({ length: 28 * 1_440 }, (_, minute) => minute).filter(
    (minute) => minute % 60 === 0 || minute > 14 * 1_440,
  )
  const samples = minutes.map((minute) => ({ at: at(60 * minute), value: 1 }))
  const { points } = buildChartTrend(
    { id: 'findings', title: 'findings', unit: 'count', per: 'cluster' },
    samples,
  )
  expect(points.filter((point) => Date.parse(point.at) < at(14 * 86_400))).toHaveLength(100)
})

it('shows no drop of a rate where a second run has read the same count', () => {
  const samples = [0, 60, 60.5, 120].map((second) => ({ at: at(second), value: 5 * Math.floor(second) }))
  const { points } = buildChartTrend(
    { id: 'records-applied', title: 'records', unit: 'total', per: 'cluster' },
    samples,
  )
  expect(points.map(({ value }) => value)).toEqual([5, 5])
})
