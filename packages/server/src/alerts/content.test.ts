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

it('an alert has the question before a restart together with that restart', async () => {
  const report = await reportOf('shop', clusterBuilder().down('N3'))
  const actions = [
    { text: 'Ask first.', isPrecondition: true as const },
    { text: 'Restart it.' },
    { text: 'Later.' },
  ]
  const findings = report.findings.map((finding) => ({ ...finding, actions }))
  expect(alertContentOf('shop', { ...report, findings }, [])).toMatchObject({
    fix: 'Ask first. Restart it.',
    findings: expect.arrayContaining([expect.objectContaining({ fix: 'Ask first. Restart it.' })]),
  })
})
