import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { failing, reportOf } from '../../test/reports.ts'
import { workplace } from '../../test/serving.ts'
import { readEarlierAlerts, stateFromEarlier } from './earlier-file.ts'
import { afterRun } from './incidents.ts'

it.each(['937a8ccf', 'version-1'])('reads the file of %s', (release) => {
  const file = join(
    import.meta.dirname,
    '../../../../e2e/fixtures/releases',
    release,
    'history.db.alerts.json',
  )
  expect(Object.values(readEarlierAlerts(file))).toEqual([{ shop: 'failing', gone: 'inconclusive' }])
})

it('refuses a newer file, and ignores a damaged one', () => {
  const file = join(workplace().folder, 'alerts.json')
  writeFileSync(file, '{"version":2}')
  expect(() => readEarlierAlerts(file)).toThrow(/has the format version 2/u)
  writeFileSync(file, '{"a":')
  expect(readEarlierAlerts(file)).toEqual({})
})

const withoutOutage = clusterBuilder({ partitions: 2 }).down('N3')

it.each([
  ['repeats nothing that all webhooks know', ['failing', 'failing'], withoutOutage, []],
  ['reports what one webhook has missed', ['failing', undefined], withoutOutage, ['firing']],
  ['reports an outage, which they may not know', ['failing'], failing(), ['firing']],
  ['reports the end', ['inconclusive'], clusterBuilder(), ['resolved']],
  ['reports no end of what had ended', ['ok'], clusterBuilder(), []],
])('the first check after an upgrade %s', async (_, received, cluster, expected) => {
  const watched = {
    cluster: 'shop',
    profile: 'default',
    failsSoon: () => true,
    profiles: ['default'],
    url: '',
  }
  const report = await reportOf('shop', cluster)
  const { alerts } = afterRun(stateFromEarlier(received, watched, report), watched, report)
  expect(alerts.map(({ last }) => last.status)).toEqual(expected)
})
