import { describe, expect, it } from 'vitest'
import { historyPretty } from '../src/index.ts'
import { history } from './history-reports.ts'

describe('the history of a cluster', () => {
  it.each([60, 100])('matches the golden file in %i columns', async (width) => {
    const text = historyPretty(history, { width })
    expect(text.split('\n').filter((line) => line.length > width)).toEqual([])
    await expect(text).toMatchFileSnapshot(`./golden/history/${width}.txt`)
  })

  it('says so if nothing has changed', () => {
    const text = historyPretty({ ...history, nodes: [], events: [], omitted: 0 })
    expect(text).toContain('shop · Dec 5, 09:00 to Dec 12, 09:00 UTC\n\nNothing has changed.\n\n  RUN')
  })

  it('says so if an earlier page is empty', () => {
    const text = historyPretty({ ...history, before: '2026-12-06T08:00:00.000Z', events: [], runs: [] })
    expect(text).toBe('shop has no runs from Dec 5, 09:00 to Dec 6, 08:00 UTC.\n')
  })

  it('says so if there was no run', () => {
    const text = historyPretty({ ...history, until: '2026-12-01T08:00:00.000Z', events: [], runs: [] })
    expect(text).toBe('shop has not been checked since Dec 5, 09:00 UTC. The last run was on Dec 1, 08:00.\n')
  })
})
