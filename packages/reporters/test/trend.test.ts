import { describe, expect, it } from 'vitest'
import { forecastPretty, trendPretty, trendSvg } from '../src/index.ts'
import { forecasts, trend } from './trend-reports.ts'

describe('the trend of a number', () => {
  it.each([60, 100])('matches the golden file in %i columns', async (width) => {
    const text = trendPretty(trend, { width })
    expect(text.split('\n').filter((line) => line.length > width)).toEqual([])
    await expect(text).toMatchFileSnapshot(`./golden/trend/${width}.txt`)
  })

  it('is an SVG image', async () => {
    await expect(trendSvg(trend)).toMatchFileSnapshot('./golden/trend/trend.svg')
  })

  it('names services', () => {
    const series = trend.series
      .slice(0, 1)
      .map((one) => ({ ...one, node: null, name: null, service: 'Cart' }))
    expect(trendPretty({ ...trend, series })).toContain('\nCart  now ')
    expect(trendSvg({ ...trend, series })).toContain('>Cart: now ')
  })

  it('says so if the number was not recorded', () => {
    expect(trendPretty({ ...trend, series: [] })).toBe(
      'shop · usage of the fullest memory pool: no values since Dec 5, 09:00 UTC\n',
    )
  })
})

describe('forecasts', () => {
  it.each([60, 100])('match the golden file in %i columns', async (width) => {
    const text = forecastPretty(forecasts, { width })
    expect(text.split('\n').filter((line) => line.length > width)).toEqual([])
    await expect(text).toMatchFileSnapshot(`./golden/forecast/${width}.txt`)
  })

  it('say what they wait for, and how full the disk is', () => {
    const disk = forecasts.forecasts.find(({ limit }) => limit === 500e9)!
    const waiting = {
      ...disk,
      growthPerDay: null,
      limitReached: null,
      waitsFor: { days: 2, changedAt: null },
    }
    expect(
      forecastPretty({ ...forecasts, forecasts: [waiting] }, { width: 100 }).replaceAll(/\s+/g, ' '),
    ).toContain('484 GB of 500 GB (97%), not enough data yet: needs 2 more days of runs')
  })

  it('say so if no limit is known', () => {
    expect(forecastPretty({ ...forecasts, forecasts: [] })).toBe(
      'shop · Dec 12, 09:00 UTC\n\nThe last run has recorded no number with a known limit.\n',
    )
  })
})
