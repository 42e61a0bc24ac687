import { describe, expect, it } from 'vitest'
import { type Faults, playServe, second } from '../../test/played-serve.ts'
import type { Alert } from './alert.ts'
import { alertBodyOf } from './message.ts'

/** One check a minute. Returns the alerts of each as `change INCIDENT`, with the incidents numbered in their order. */
const play = async (...checks: readonly Faults[]) => {
  const serve = await playServe()
  const steps = []
  for (const [minute, faults] of checks.entries()) steps.push(await serve.check(60 * minute, faults))
  const ids = [...new Set(serve.alerts.map(({ incident }) => incident))]
  const name = ({ change, incident }: Alert): string => `${change} ${ids.indexOf(incident) + 1}`
  return Object.assign(serve, { changes: steps.flat().map(name).join(', ') })
}

const quiet = (minutes: number): readonly Faults[] => Array.from({ length: minutes }, () => ({}))

/** Cart fails from second 50 to the check in second 120, and from 134 to 300. */
const relapse: readonly Faults[] = [{}, { Cart: 50 }, {}, { Cart: 134 }, { Cart: 134 }, {}]

describe('a handler that has failed twice, and has recovered', () => {
  it('has nothing to do with a node that stops later', async () => {
    await using serve = await play(...relapse, {}, { N1: 420 }, {})
    expect(serve.changes).toBe('opened 1, resolved 1, opened 2, opened 3, resolved 3')
    const [opened, resolved] = serve.alerts.slice(-2)
    expect(opened).toMatchObject({ since: second(420), answer: expect.stringContaining('stalled') })
    expect(resolved?.durationSeconds).toBe(60)
    expect((await serve.read(opened?.link ?? '')).text).toMatch(
      /^Resolved: shop: 1 of 2 partitions is stalled/u,
    )
  })

  it('has nothing to do with another handler that fails later', async () => {
    await using serve = await play(...relapse, { Stock: 350 })
    expect(serve.changes).toBe('opened 1, resolved 1, opened 2, resolved 2, opened 3')
    expect(serve.alerts.slice(-2)).toMatchObject([
      { durationSeconds: 166, fix: null },
      { since: second(350), answer: 'shop: all calls to Stock/count fail' },
    ])
  })

  it('is shown as ended at once, and the delay of its message is not a part of its duration', async () => {
    await using serve = await play(...relapse, ...quiet(10))
    const { link } = serve.alerts.at(-1) ?? expect.unreachable()
    const overview = await serve.read('/')
    expect(overview.text).toMatch(
      /no problems.* all calls to Cart\/add fail Error: TypeError\. Ended Jan 5, 12:02:14 UTC 2 min 46 s critical/u,
    )
    expect(overview.html).not.toContain('chip bad')
    expect((await serve.read(link)).text).toMatch(/Lasted 2 min 46 s .* waits until Jan 5, 12:34:00 UTC/u)

    for (let minute = 16; minute <= 34; minute++) await serve.check(60 * minute)
    const resolved = serve.alerts.at(-1) ?? expect.unreachable()
    expect(resolved).toMatchObject({
      change: 'resolved',
      changedAt: second(2_040),
      endedAt: second(300),
      durationSeconds: 166,
    })
    expect(alertBodyOf([resolved], 'slack', 0)).toContain(
      'duration 2 min 46 s, ended 2026-01-05 12:05:00 UTC',
    )
    expect(JSON.parse(alertBodyOf([resolved], 'alertmanager', Date.now()))).toMatchObject([
      { startsAt: second(134), endsAt: second(300) },
    ])
    expect((await serve.read(link)).text).toMatch(/^Resolved: .* Lasted 2 min 46 s/u)
  })

  it('continues its incident if it fails again, without the time in between', async () => {
    await using serve = await play(...relapse, {}, { Cart: 400 }, { Cart: 400 }, ...quiet(31))
    expect(serve.changes).toBe('opened 1, resolved 1, opened 2, resolved 2')
    expect(serve.alerts.at(-1)).toMatchObject({
      since: second(134),
      endedAt: second(540),
      durationSeconds: 166 + 140,
    })
  })
})

it.each<[string, readonly Faults[], string]>([
  [
    'a node stops while a handler fails',
    [{ Cart: 0 }, { Cart: 0, N1: 60 }, { N1: 60 }, {}],
    'opened 1, opened 2, resolved 1, resolved 2',
  ],
  [
    'a handler fails while a node is down',
    [{ N5: 0 }, { N5: 0 }, { N5: 0, Cart: 100 }, { Cart: 100 }, {}],
    'opened 1, opened 2, resolved 1, resolved 2',
  ],
  [
    'no node answers while a handler fails',
    [{ Cart: 0 }, { silence: 60 }, { silence: 60 }, { silence: 60 }, { Cart: 0 }, {}],
    'opened 1, opened 2, resolved 2, resolved 1',
  ],
  [
    'a handler fails during an outage of the cluster',
    [{ N1: 0 }, { N1: 0, Cart: 30 }, {}],
    'opened 1, worse 1, resolved 1',
  ],
  ['both begin together', [{}, { N1: 30, Cart: 30 }, {}], 'opened 1, resolved 1'],
])('keeps unrelated problems apart: %s', async (_, checks, expected) => {
  await using serve = await play(...checks)
  expect(serve.changes).toBe(expected)
  for (const { status, answer, checkedAt } of serve.alerts)
    if (status === 'resolved' && checkedAt < second(60 * (checks.length - 1)))
      expect(answer).toMatch(/fail|stalled/u)
})

it('gives a cluster that recovers while serve is down one start and one duration', async () => {
  await using serve = await play({}, { silence: 60 }, { silence: 60 }, { silence: 60 })
  await serve.restart()
  const [resolved = expect.unreachable()] = await serve.check(1_260)
  expect(resolved).toMatchObject({ since: second(60), endedAt: second(1_260) })
  expect(alertBodyOf([resolved], 'slack', 0)).toContain('duration at most 20 min')
  expect((await serve.read(resolved.link)).text).toContain('Lasted at most 20 min began Jan 5, 12:01:00 UTC')
  expect((await serve.read('/clusters/shop')).text.split('Timeline').at(-1)).toMatch(
    /with outages for at most 20 min.* 12:01:00 UTC the cluster was unreachable for at most 20 min &middot; incident.* 12:01:00 UTC at most 20 min/u,
  )
})

it('says why an alert is more severe than its finding, and what changed before it without the incident itself', async () => {
  await using serve = await play({}, { N5: 60 }, {}, { N1: 180 })
  const { text } = await serve.read(serve.alerts[0]?.link ?? '')
  expect(text).toContain('The alert is critical, like every alert about an outage.')
  const changes = /What changed just before(.*) Messages/u.exec(text)?.[1]
  expect(changes).toContain('Jan 5, 12:01:00 UTC n5 (N5) was unreachable for at most 1 min')
  expect(changes).not.toContain('n1')
})

it('lists the incidents in pages, with an old one first if it goes on', async () => {
  const flaps = Array.from({ length: 51 }, (_, index) => [{ Cart: 0, N1: 120 * index + 60 }, { Cart: 0 }])
  await using serve = await play({ Cart: 0 }, ...flaps.flat())
  const listAt = async (path: string) => {
    const { html, text } = await serve.read(path)
    return {
      states: text.match(/(?<= )(?:Ongoing|Resolved)(?= Jan)/gu),
      older: /href="([^"]*)">Older incidents/u.exec(html)?.[1],
    }
  }
  const first = await listAt('/incidents?cluster=shop')
  expect(first.states).toEqual(['Ongoing', ...Array.from({ length: 50 }, () => 'Resolved')])
  expect(await listAt(first.older?.replace('&amp;', '&') ?? '')).toEqual({
    states: ['Resolved'],
    older: undefined,
  })
  expect((await listAt('/')).states).toHaveLength(5)
  expect((await serve.read('/incidents?cluster=mail')).text).toContain('No incident has been recorded.')
})

it('continues an incident of an earlier release with the times that the history has', async () => {
  await using serve = await play(...relapse)
  await serve.history().watch.change('shop', (state) => ({
    state: JSON.parse(
      JSON.stringify(state, (key, value: unknown) => (key === 'times' ? undefined : value)),
    ) as object,
    alerts: [],
  }))
  for (let minute = 6; minute <= 34; minute++) await serve.check(60 * minute)
  expect(serve.alerts.at(-1)).toMatchObject({ change: 'resolved', since: second(134), durationSeconds: 166 })
})

it('gives the finding about a handler the start of its outage', async () => {
  await using serve = await play({}, { Cart: 20 }, { Cart: 110 })
  expect((await serve.history().report('run-120'))?.findings).toMatchObject([
    { history: { since: second(20) } },
  ])
})
