import { schedulesOf } from '@restate-preflight/config'
import type { Report } from '@restate-preflight/engine'
import { listAuditChanges } from '@restate-preflight/history'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it, vi } from 'vitest'
import { failing, reportOf, waiverOf } from '../test/reports.ts'
import { eventually, explain, settings, started, watchedClusterOf, workplace } from '../test/serving.ts'

const finding = 'n3 (N3) does not answer'

const listChanges = (before: Report, after: Report) => listAuditChanges(workplace().history, before, after)

it('lists a new finding, and what has changed in the cluster', async () => {
  const [well, broken] = [await reportOf('shop'), await reportOf('shop', failing())]
  expect((await listChanges(well, broken)).slice(0, 3)).toEqual([
    { kind: 'new', text: finding },
    { kind: 'changed', text: expect.stringContaining('serving → degraded') },
    { kind: 'changed', text: 'n3 (N3): state serving → unreachable' },
  ])
  expect(await listChanges(broken, await reportOf('shop', failing()))).toEqual([])
})

it.each([
  ['resolved', clusterBuilder(), {}],
  ['waived', failing(), { waivers: { file: 'waivers.yaml', waivers: [waiverOf('N3')] } }],
  ['not checked', failing(), { plan: { planned: [], left: [] } }],
])('calls a finding that no longer counts %s', async (kind, cluster, input) => {
  const [before, after] = [
    await reportOf('shop', failing()),
    await reportOf('shop', cluster, undefined, input),
  ]
  expect(await listChanges(before, after)).toContainEqual({ kind, text: finding })
})

it(
  'shows the recorded audits after a restart, and waits for the next time',
  { timeout: 30_000 },
  async () => {
    const { history } = workplace()
    const runs: string[] = []
    for (const cluster of [clusterBuilder(), failing()]) {
      const report = await reportOf('shop', cluster, undefined, { profile: 'audit' })
      await history.record({ report, watched: { cluster: 'shop', schedule: 'audit' } })
      runs.push(report.run.id)
    }
    const shop = watchedClusterOf('shop', history, () => reportOf('shop'))
    const [rhythm] = await schedulesOf(
      { serve: { schedules: { default: 'off', audit: '0 3 29 2 * Europe/Berlin' } } },
      null,
    )
    const check = vi.fn(() => reportOf('shop'))
    const schedules = [shop.schedules[0], { ...shop.schedules[0], ...rhythm, check }] as const
    await using server = await started(history, { explain, settings, clusters: [{ ...shop, schedules }] })
    await eventually(async () => expect(await server.text('/readyz')).toBe('ok\n'))
    const [audits] = /<section id="audits".*?<\/section>/su.exec(await server.text('/clusters/shop')) ?? []
    for (const part of [...runs, `new:</strong> ${finding}`, '-02-29T02:00:00', 'Europe/Berlin'])
      expect(audits).toContain(part)
    expect(check).not.toHaveBeenCalled()
  },
)
