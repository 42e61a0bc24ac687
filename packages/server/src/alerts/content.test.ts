import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { reportOf } from '../../test/reports.ts'
import { alertContentOf } from './content.ts'

it('an alert about a server that does not answer has the error and its step', async () => {
  const cluster = clusterBuilder({ nodes: 1 }).down('N1')
  const report = await reportOf('shop', cluster, undefined, { plan: { planned: [], left: [] } })
  expect(alertContentOf('shop', report, [])).toMatchObject({
    effect: expect.stringMatching(/connection refused.*\(RP2101\)/),
    fix: expect.stringMatching(/^Start /),
  })
})
