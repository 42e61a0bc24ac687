import type { Webhook } from '@restate-preflight/config'
import { describe, expect, it } from 'vitest'
import { startReceiver, webhookAt } from '../../test/receiver.ts'
import { failing, reportOf } from '../../test/reports.ts'
import { workplace } from '../../test/serving.ts'
import type { Alert } from './alert.ts'
import { deliver } from './delivery.ts'
import { afterRun } from './incidents.ts'
import { noIncidents } from './state.ts'
import { alertBodyOf } from './message.ts'
import { joinedOutbox, memoryOutbox, type Outbox, storedOutbox } from './outbox.ts'
import { createReceivers, wants } from './receivers.ts'
import { retryAfterMs, send } from './send.ts'

const watched = {
  cluster: 'shop',
  profile: 'default',
  failsSoon: () => true,
  profiles: ['default', 'audit'],
  url: 'http://preflight',
}
const alert: Alert =
  afterRun(noIncidents, watched, await reportOf('shop', failing())).alerts[0]?.last ?? expect.unreachable()

const receiverOf = (webhook: Webhook) => createReceivers([webhook])[0] ?? expect.unreachable()

/** A delivery with one waiting alert. `turnAt` takes the time in seconds. */
const delivery = (webhook: Webhook, given?: Outbox) => {
  const receiver = receiverOf(webhook)
  const memory = memoryOutbox()
  memory.add(receiver.id, alert)
  const lines: string[] = []
  const turnAt = (seconds: number) =>
    deliver({
      receiver,
      outbox: given ?? memory,
      self: { count: () => {} },
      log: (line) => lines.push(line),
      now: () => seconds * 1_000,
    })
  return { lines, turnAt, add: (next: Alert) => memory.add(receiver.id, next) }
}

describe('a delivery', () => {
  it.each([
    ['an error', 500, {}, 5],
    ['a redirect that would lose the message', 302, { location: '/moved' }, 5],
    ['Retry-After', 429, { 'retry-after': '120' }, 120],
  ])('pauses after %s, and repeats the same alert', async (_, status, headers, seconds) => {
    await using receiver = await startReceiver()
    receiver.answers.push([status, headers])
    const { turnAt, lines } = delivery(webhookAt(receiver.url))
    for (const at of [0, seconds - 1]) await turnAt(at)
    expect(receiver.requests).toHaveLength(1)
    for (const at of [seconds, 1_000]) await turnAt(at)
    expect(receiver.alerts()).toEqual([alert])
    const { host } = new URL(receiver.url)
    expect(lines).toEqual([
      `an alert could not be sent to ${host}: status ${status}`,
      `alerts are sent to ${host} again`,
    ])
  })

  it.each([
    ['short alerts in one message', 100, 1],
    ['long alerts in several messages', 5_000, 3],
    ['each alert that is too long in a message of its own', 50_000, 20],
  ])('sends Slack %s, of which it cuts none', async (_, length, messages) => {
    await using receiver = await startReceiver()
    const webhook = webhookAt(receiver.url, { format: 'slack' })
    const outbox = memoryOutbox()
    const titles = Array.from({ length: 20 }, (_none, index) => `cluster-${index}`)
    for (const answer of titles)
      outbox.add(receiverOf(webhook).id, { ...alert, answer, effect: 'x'.repeat(length) })
    await delivery(webhook, outbox).turnAt(0)
    const shown = receiver.requests.map(({ body }) =>
      (JSON.parse(body) as { readonly text: string }).text.slice(0, 40_000),
    )
    expect(shown).toHaveLength(messages)
    expect(shown.join().match(/cluster-\d+| duration /gu)).toEqual(
      titles.flatMap((title) => [title, ' duration ']),
    )
  })

  it('sends a short form of an alert that is too long for the receiver', async () => {
    await using receiver = await startReceiver()
    receiver.answers.push([413])
    await delivery(webhookAt(receiver.url)).turnAt(0)
    expect(receiver.alerts()).toMatchObject([{ id: alert.id, answer: alert.answer, findings: [] }])
  })

  it('keeps an alert that is refused in any form, and skips it as soon as a later one is accepted', async () => {
    await using receiver = await startReceiver()
    const { turnAt, add, lines } = delivery(webhookAt(receiver.url))
    receiver.answers.push([400], [400])
    await turnAt(0)
    const later = { ...alert, id: 'later' }
    add(later)
    receiver.answers.push([400], [400], [400])
    for (const at of [1, 1_000]) await turnAt(at)
    expect(receiver.alerts()).toEqual([later])
    expect(lines).toContain(`${new URL(receiver.url).host} refuses the alert ${alert.id}, so it is skipped`)
  })

  it('loses no alert while a receiver refuses all of them', async () => {
    await using receiver = await startReceiver()
    const { turnAt, add } = delivery(webhookAt(receiver.url))
    add({ ...alert, id: 'later' })
    receiver.answers.push([400], [400], [400], [400], [400])
    for (const at of [0, 5]) await turnAt(at)
    expect(receiver.alerts()).toEqual([alert, { ...alert, id: 'later' }])
  })

  it('sends headers and credentials after a redirect only to the same origin', async () => {
    await using receiver = await startReceiver()
    await using other = await startReceiver()
    receiver.answers.push([308, { location: '/moved' }], [200], [307, { location: other.url }])
    const webhook = webhookAt(receiver.url.replace('//', '//user:p%40ss@'), {
      headers: { 'X-Key': 'secret' },
    })
    await delivery(webhook).turnAt(0)
    await delivery(webhook).turnAt(0)
    expect(receiver.requests[1]).toMatchObject({
      url: '/moved',
      headers: { authorization: `Basic ${btoa('user:p@ss')}`, 'x-key': 'secret' },
    })
    expect(other.alerts()).toEqual([alert])
    expect(JSON.stringify(other.requests[0]?.headers)).not.toMatch(/authorization|secret/u)
  })

  it('does not repeat an accepted alert while the history can only be read', async () => {
    const { watch } = workplace().history
    await using receiver = await startReceiver()
    const { id } = receiverOf(webhookAt(receiver.url))
    await watch.change('shop', () => ({
      state: {},
      alerts: [{ id: alert.id, body: alert, receivers: [id] }],
    }))
    let isFull = true
    const outbox = storedOutbox({
      ...watch,
      delivered: (...given) => (isFull ? Promise.reject(new Error('full')) : watch.delivered(...given)),
    })
    const { turnAt } = delivery(webhookAt(receiver.url), outbox)
    for (const at of [0, 10]) await turnAt(at)
    isFull = false
    await turnAt(20)
    expect([receiver.alerts(), await watch.pending(id, 1)]).toEqual([[alert], []])
  })
})

it.each([
  ['ahead of', '2020-01-01T00:00:00.000Z', '2020-01-01T01:00:00.000Z'],
  ['behind', '2090-01-01T00:00:00.000Z', '2090-01-01T01:00:00.000Z'],
])('ends and extends alerts by the clock of Alertmanager if ours is %s it', async (_, time, expiry) => {
  await using receiver = await startReceiver()
  receiver.answers.push([200, { date: new Date(time).toUTCString() }])
  const webhook = webhookAt(receiver.url, { format: 'alertmanager' })
  const outbox = memoryOutbox()
  outbox.add(receiverOf(webhook).id, { ...alert, revision: 2, previousSeverity: 'high' })
  await delivery(webhook, outbox).turnAt(0)
  expect(receiver.requests.map(({ url }) => url)).toEqual(['/api/v2/status', '/api/v2/alerts'])
  const [ended, firing] = JSON.parse(receiver.requests[1]?.body ?? '') as readonly {
    readonly endsAt: string
  }[]
  expect([(ended?.endsAt ?? time) < time, firing?.endsAt]).toEqual([true, expiry])
})

it('keeps the order of alerts whose times go backwards', async () => {
  const [stored, memory] = [memoryOutbox(), memoryOutbox()]
  for (const [index, outbox] of [stored, stored, memory, stored].entries())
    outbox.add('chat', { ...alert, revision: index + 1, changedAt: `202${9 - index}-01-01T00:00:00.000Z` })
  const waiting = await joinedOutbox(stored, memory).waiting('chat')
  expect(waiting.map((one) => one.alert.revision)).toEqual([1, 2, 3, 4])
})

it('uses the proxy in the environment, except for the hosts in NO_PROXY', async () => {
  await using receiver = await startReceiver()
  await using proxy = await startReceiver()
  const url = new URL('/hook', receiver.url)
  expect(await send({ url }, { http_proxy: proxy.url })).toBeNull()
  expect(await send({ url }, { HTTP_PROXY: proxy.url, NO_PROXY: '127.0.0.1' })).toBeNull()
  expect([proxy, receiver].map(({ requests }) => requests.map((request) => request.url))).toEqual([
    [url.href],
    ['/hook'],
  ])
})

it.each([
  ['120', 120_000],
  ['Thu, 01 Jan 1970 00:01:00 GMT', 60_000],
  ['999999', 3_600_000],
  ['soon', 0],
  [undefined, 0],
])('Retry-After: %s is %i ms', (header, ms) => {
  expect(retryAfterMs(header, 0)).toBe(ms)
})

it('filters by cluster and by the highest severity of the incident', () => {
  const pager = receiverOf(webhookAt('http://pager', { clusters: ['shop'], minSeverity: 'critical' }))
  expect([
    wants(pager, 'shop', 'critical'),
    wants(pager, 'shop', 'high'),
    wants(pager, 'mail', 'critical'),
  ]).toEqual([true, false, false])
})

it('keeps the fields that the JSON body had in earlier releases', () => {
  expect(JSON.parse(alertBodyOf([alert], 'json', 0))).toMatchObject({
    alerts: [
      {
        cluster: 'shop',
        status: 'firing',
        verdict: 'failing',
        answer: expect.stringMatching(/^shop: .* stalled/u),
        effect: 'Calls to their keys wait.',
        findings: [{ check: 'test/alive', severity: 'high', summary: 'n3 (N3) does not answer' }],
        checkedAt: expect.stringMatching(/Z$/u),
      },
    ],
  })
})

it('formats messages for Slack, in which names stay text', () => {
  const changed: Alert = {
    ...alert,
    change: 'worse',
    answer: 'n<b>\n\u001b[31m',
    fix: 'Start [it](x).',
    durationSeconds: 300,
  }
  expect(JSON.parse(alertBodyOf([changed], 'slack', 0))).toEqual({
    text: [
      '*Worse: n&lt;b&gt; [31m*',
      'Calls to their keys wait.',
      '\u2022 n3 (N3) does not answer',
      'Fix: Start [it] (x).',
      'Runbook: http://preflight/checks/test/alive?cluster=shop&amp;message=silent',
      `critical \u00b7 profile default \u00b7 duration 5 min \u00b7 http://preflight/incidents/${alert.incident}`,
    ].join('\n'),
  })
})
