import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { clusterBuilder } from '@restate-preflight/testkit'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { failing, reportOf } from '../../test/reports.ts'
import { liveClusters } from '../live.ts'
import { summaryOf } from '../summary.ts'
import { sendAlerts } from './alerts.ts'
import { messageOf } from './message.ts'
import { reportedIn } from './reported.ts'

interface Message {
  readonly alerts: readonly { readonly cluster: string; readonly status: string }[]
}

/** Receives messages. The first ones can be refused. */
const receive = async () => {
  const messages: string[] = []
  const authorizations: (string | undefined)[] = []
  const refused = { count: 0, status: 500 }
  const server = createServer((request, response) => {
    authorizations.push(request.headers.authorization)
    let body = ''
    request.on('data', (piece: Buffer) => (body += piece.toString()))
    request.on('end', () => {
      response.statusCode = refused.count-- > 0 ? refused.status : 200
      if (response.statusCode < 400) response.setHeader('location', '/moved')
      if (response.statusCode === 200)
        messages.push(
          (JSON.parse(body) as Message).alerts
            .map(({ cluster, status }) => `${cluster} ${status}`)
            .join(', '),
        )
      response.end()
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return { messages, authorizations, refused, url, [Symbol.asyncDispose]: async () => void server.close() }
}

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'alerts-'))
})
afterEach(() => {
  rmSync(folder, { recursive: true })
})

const groupMs = 50
const quiet = () => new Promise((resolve) => setTimeout(resolve, 6 * groupMs))

/** Alerts for `shop` and `mail`, as after a start of the server. */
const start = (url: string, maxAgeMs = 60_000) => {
  const live = liveClusters(['shop', 'mail'])
  const lines: string[] = []
  const reported = reportedIn({ path: join(folder, 'alerts.json'), replace: writeFileSync }, (line) =>
    lines.push(line),
  )
  const webhook = { url, format: 'json' } as const
  const alerts = sendAlerts({
    ...{ live, webhook, groupMs, reported: reported.of(webhook), onSent: reported.save },
    summarize: (cluster) => summaryOf(cluster, maxAgeMs, Date.now()),
    log: (line) => lines.push(line),
  })
  const check = async (name: string, works: boolean) => {
    live.update(name, { report: await reportOf(name, works ? undefined : failing()) })
  }
  return { live, check, lines, [Symbol.asyncDispose]: alerts[Symbol.asyncDispose] }
}

it('sends one message when clusters fail, and one when they work again', async () => {
  await using webhook = await receive()
  await using alerts = start(webhook.url)
  await alerts.check('shop', true)
  for (let round = 0; round < 3; round++) {
    await alerts.check('shop', false)
    await alerts.check('mail', false)
  }
  await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing, mail firing']))
  await alerts.check('shop', true)
  await vi.waitFor(() => expect(webhook.messages.slice(1)).toEqual(['shop resolved']))
  await quiet()
  expect(webhook.messages).toHaveLength(2)
})

it('does not report a node that only restarts', async () => {
  await using webhook = await receive()
  await using alerts = start(webhook.url)
  /** n3 leads no partition. */
  const restarting = async () => reportOf('shop', clusterBuilder({ partitions: 2 }).down('N3'))
  alerts.live.update('shop', { report: await restarting() })
  await alerts.check('shop', true)
  alerts.live.update('shop', { report: await restarting() })
  await quiet()
  expect(webhook.messages).toEqual([])
  alerts.live.update('shop', { report: await restarting() })
  await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing']))
})

it('reports a change immediately, because the next check no longer shows it', async () => {
  await using webhook = await receive()
  await using alerts = start(webhook.url)
  alerts.live.update('shop', { report: await reportOf('shop', clusterBuilder(), failing()) })
  await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing']))
})

it('sends a message when a cluster can no longer be checked', async () => {
  await using webhook = await receive()
  await using alerts = start(webhook.url, 200)
  await alerts.check('shop', true)
  await new Promise((resolve) => setTimeout(resolve, 250))
  // A check fails.
  alerts.live.update('shop', {})
  await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing']))
})

it('tries again after an error, and reports it once', async () => {
  await using webhook = await receive()
  webhook.refused.count = 2
  await using alerts = start(webhook.url)
  await alerts.check('shop', false)
  await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing']))
  expect(alerts.lines).toEqual([`an alert could not be sent to ${new URL(webhook.url).host}: status 500`])
})

it('tries again after a redirect, which would lose the message', async () => {
  await using webhook = await receive()
  Object.assign(webhook.refused, { count: 1, status: 302 })
  await using alerts = start(webhook.url)
  await alerts.check('shop', false)
  await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing']))
  expect(alerts.lines).toEqual([`an alert could not be sent to ${new URL(webhook.url).host}: status 302`])
})

it('follows a redirect that keeps the message', async () => {
  await using webhook = await receive()
  Object.assign(webhook.refused, { count: 1, status: 308 })
  await using alerts = start(webhook.url)
  await alerts.check('shop', false)
  await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing']))
  expect(alerts.lines).toEqual([])
})

it('keeps what another process has reported about other clusters', async () => {
  await using webhook = await receive()
  {
    await using one = start(webhook.url)
    await using other = start(webhook.url)
    await one.check('shop', false)
    await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing']))
    await other.check('mail', false)
    await vi.waitFor(() => expect(webhook.messages).toHaveLength(2))
  }
  await using after = start(webhook.url)
  await after.check('shop', false)
  await after.check('mail', false)
  await quiet()
  expect(webhook.messages).toHaveLength(2)
})

it('does not repeat alerts after a restart', async () => {
  await using webhook = await receive()
  {
    await using before = start(webhook.url)
    await before.check('shop', false)
    await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing']))
  }
  await using after = start(webhook.url)
  await after.check('shop', false)
  await quiet()
  await after.check('shop', true)
  await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing', 'shop resolved']))
})

it('waits for a message that is being sent when it stops', async () => {
  await using webhook = await receive()
  {
    await using before = start(webhook.url)
    await before.check('shop', false)
    await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing']), { interval: 1 })
  }
  await using after = start(webhook.url)
  await after.check('shop', false)
  await quiet()
  expect(webhook.messages).toHaveLength(1)
})

it('sends the user and the password in the URL as a header, and never prints them', async () => {
  await using webhook = await receive()
  webhook.refused.count = 1
  await using alerts = start(webhook.url.replace('//', '//user:p%40ss@'))
  await alerts.check('shop', false)
  await vi.waitFor(() => expect(webhook.messages).toEqual(['shop firing']))
  expect(webhook.authorizations).toEqual([`Basic ${btoa('user:p@ss')}`, `Basic ${btoa('user:p@ss')}`])
  expect(alerts.lines.join()).not.toContain('p%40ss')
})

it('formats messages for Slack', async () => {
  const report = await reportOf('shop', failing())
  const summary = summaryOf({ name: 'shop', status: null, report }, 60_000, Date.now())
  const { text } = JSON.parse(messageOf([{ summary, report }], 'slack')) as { readonly text: string }
  expect(text).toMatch(/^\*Alert: shop.*\*\n.*\n\u2022 n3 \(N3\) does not answer$/su)
})
