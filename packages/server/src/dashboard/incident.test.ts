import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { playServe } from '../../test/played-serve.ts'
import { startReceiver, webhookAt } from '../../test/receiver.ts'
import { failing, reportOf } from '../../test/reports.ts'
import { eventually, explain, settings, started, watchedClusterOf, workplace } from '../../test/serving.ts'

const textAt = async (link: string): Promise<string> =>
  (await (await fetch(link)).text()).replaceAll(/(?:<[^>]*>|\s)+/gu, ' ')

it('links all formats to one page, which follows the incident to its end', { timeout: 60_000 }, async () => {
  const { history } = workplace()
  await using json = await startReceiver()
  await using others = await startReceiver()
  let cluster = clusterBuilder()
  await using server = await started(history, {
    explain,
    clusters: [watchedClusterOf('shop', history, () => reportOf('shop', cluster))],
    settings: {
      ...settings,
      alerts: [
        webhookAt(json.url),
        webhookAt(`${others.url}/chat`, { format: 'slack' }),
        webhookAt(others.url, { format: 'alertmanager' }),
      ],
    },
  })
  await eventually(async () => expect(await server.text('/readyz')).toBe('ok\n'))
  cluster = failing()
  const { link, run } = await eventually(() => json.alerts()[0] ?? expect.unreachable())
  for (const path of ['/chat', '/api/v2/alerts'])
    await eventually(() => expect(others.requests.find(({ url }) => url === path)?.body).toContain(link))
  expect(await textAt(link)).toMatch(
    /Ongoing: shop: 1 of 4 partitions is stalled.* Open for \d.* What to do .*n3 \(N3\) does not answer.* What changed just before No release/u,
  )

  cluster = clusterBuilder()
  await eventually(() => expect(json.changes()).toEqual(['shop opened', 'shop resolved']))
  expect(json.alerts()[1]?.link).toBe(link)
  expect(await textAt(link)).toMatch(
    /Resolved: shop: 1 of 4 partitions is stalled.* This incident is over\. Lasted \d.* What was found .*n3 \(N3\) does not answer/u,
  )
  const { pathname } = new URL(link)
  expect(await server.text(pathname)).toContain(`href="/clusters/shop/runs/${run}"`)
  expect(await server.text(pathname)).toContain('/checks/test/alive?cluster=shop&amp;message=silent')
  expect(await server.text('/alerts')).toContain(`href="${pathname}"`)
  expect(await server.text('/clusters/shop')).toContain(`href="${pathname}">incident`)
  expect((await fetch(link.slice(0, -1))).status).toBe(404)
})

it('has a page for an incident that could not be recorded', { timeout: 60_000 }, async () => {
  const { history } = workplace()
  await history[Symbol.asyncDispose]()
  await using receiver = await startReceiver()
  await using _server = await started(history, {
    explain,
    clusters: [watchedClusterOf('shop', history, () => reportOf('shop', failing()))],
    settings: { ...settings, alerts: [webhookAt(receiver.url)] },
  })
  const { link } = await eventually(() => receiver.alerts()[0] ?? expect.unreachable())
  expect(await textAt(link)).toMatch(
    /Ongoing: shop: 1 of 4 partitions is stalled.* The history is not available/u,
  )
})

it.each([
  ['Ended', {}],
  ['Ongoing', { N5: 0 }],
])('calls the incident of an audit %s after a regular check', async (word, later) => {
  await using serve = await playServe()
  const [opened] = await serve.check(0, { N5: 0 }, { profile: 'audit', isRare: true })
  await serve.check(3_600, later, { isRare: true })
  expect((await serve.read(opened?.link ?? '')).text.split(':')[0]).toBe(word)
})
