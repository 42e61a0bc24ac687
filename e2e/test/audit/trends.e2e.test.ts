// @module-tag commands
import { DatabaseSync } from 'node:sqlite'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { check, findingOf, fixture, preflight } from '../../src/preflight.ts'

/**
 * Adds a run for each hour of the six days before the only one. The largest metadata value grows by 2 MB a day to 12 MB, and log 3 by 240
 * records a day to 5,000.
 */
const addGrowth = (file: string): void => {
  const database = new DatabaseSync(file)
  database.exec(`
    with recursive earlier (hours) as (select 0 union all select hours + 1 from earlier where hours < 144)
    insert or replace into run (id, cluster, at, profile, verdict, state, findings, numbers)
    select iif(hours = 0, id, 'run-' || hours), cluster, at - hours * 3600000, profile, verdict, state, findings,
      json_set(numbers, '$."metadata-size"', 12000000 - hours * 2000000 / 24,
        '$."log-length 3"', 5000 - hours * 10)
    from run, earlier;
    insert or replace into hour select cluster, at / 3600000, at, numbers, (select fingerprint from cluster) from run`)
  database.close()
}

/** The steps build on each other. */
describe('a recorded week in which metadata grew', () => {
  const file = fixture('growth.db')
  let cluster: SimulatedCluster
  const record = (...args: readonly string[]) =>
    check(cluster.addresses.join(','), { args: ['--record', '--history', file, ...args] })
  const shown = async (...args: readonly string[]) => {
    const { exitCode, stdout, stderr } = await preflight([...args, '--history', file])
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' })
    return stdout
  }
  beforeAll(async () => {
    cluster = await simulate()
    const { checks } = await record()
    expect(checks.find(({ id }) => id === 'health/limits-are-distant')?.outcome).toBe('skipped')
    addGrowth(file)
  })
  afterAll(() => cluster.stop())

  it('has a forecast of the day on which the limit is reached, and names the log that grows', async () => {
    const text = await shown('forecast')
    expect(text).toContain(
      '- largest metadata value: 12 MB, grows by 2.0 MB a day, reaches the limit of 34 MB in 10 days',
    )
    expect(text).toContain('- number of records in log 3: 5,000, grows by 240 a day')
    const { forecasts } = JSON.parse(await shown('forecast', '-o', 'json')) as {
      readonly forecasts: readonly { readonly log: string | null; readonly limit: number | null }[]
    }
    expect(forecasts.map(({ log, limit }) => [log, limit])).toEqual([
      [null, 32 * 1_024 ** 2],
      ['3', null],
    ])
  })

  it('has a trend as a sparkline, as data and as an image', async () => {
    const text = await shown('trend', 'metadata-size')
    expect(text).toContain('now 12 MB, minimum 0 bytes, maximum 12 MB\n▁')
    expect(text).toMatch(/█\n\w{3} \d+, \d\d:\d\d +\w{3} \d+, \d\d:\d\d$/u)
    const { series } = JSON.parse(await shown('trend', 'metadata-size', '--last', '12h', '-o', 'json')) as {
      readonly series: readonly { readonly samples: readonly unknown[] }[]
    }
    expect(series.map(({ samples }) => samples.length)).toEqual([12])
    expect(await shown('trend', 'metadata-size', '-o', 'svg')).toMatch(/^<svg .*<polyline points="\d/su)
  })

  it('has a trend of each node', async () => {
    const text = await shown('trend', 'restarts')
    expect(text.match(/^n\d (?=\(N\d\)  0 in this time$)/gmu)?.toSorted()).toEqual(['n1 ', 'n2 ', 'n3 '])
    expect(await shown('trend', 'restarts', '--node', 'n2')).not.toContain('n1')
  })

  it('lists the metrics if one is unknown', async () => {
    const { exitCode, stderr } = await preflight(['trend', 'restart', '--history', file])
    expect(exitCode).toBe(2)
    expect(stderr).toMatch(/Unknown metric "restart"\. Use one of: .*metadata-size/su)
    expect(stderr).toContain('Did you mean "restarts"?')
  })

  it('has a finding in the next run, also if that is compared with a saved snapshot', async () => {
    const snapshot = fixture('before.json')
    await preflight(['check', '-s', cluster.addresses.join(','), '--save-snapshot', snapshot])
    const report = await record('--since', snapshot)
    const { message, severity } = findingOf(report, 'health/limits-are-distant')
    expect({ message, severity }).toEqual({ message: 'metadata', severity: 'medium' })
  })
})
