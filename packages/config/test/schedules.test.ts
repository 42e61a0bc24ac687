import { expect, it } from 'vitest'
import { cronMistakes, schedulesOf } from '../src/schedules/schedules.ts'
import { configMistakes } from '../src/validation/config-schema.ts'

const configWith = <T>(audit: T) => ({ serve: { schedules: { default: 'off', audit } } })

const timesOf = async (text: string, after: string, length: number): Promise<readonly string[]> => {
  const [schedule] = await schedulesOf(configWith(text), null)
  let at = Date.parse(after)
  return Array.from({ length }, () => {
    at = schedule?.cron?.next(at) ?? NaN
    return new Date(at).toISOString().slice(5, 16)
  })
}

it.each([
  ['0 3 * * *', '01-06T03:00'],
  ['0 3 * * * Europe/Berlin', '01-06T02:00'],
  ['CRON_TZ=Europe/Berlin 0 3 * * *', '01-06T02:00'],
  ['TZ=Asia/Kolkata 0 3 * * *', '01-05T21:30'],
  [' 00\t03  * * SAT,sun ', '01-10T03:00'],
  ['0 3 * * mon-fri utc', '01-06T03:00'],
  ['0 3 * * 7 GMT', '01-11T03:00'],
  ['@daily America/New_York', '01-06T05:00'],
  ['@midnight', '01-06T00:00'],
])('reads the schedule %j', async (text, next) => {
  expect(configMistakes(configWith(text))).toEqual([])
  expect(await timesOf(text, '2026-01-05T12:00:00Z', 1)).toEqual([next])
})

it.each([
  ['30 2 * * *', '2026-03-28T00:00Z', ['03-28T01:30', '03-29T01:30', '03-30T00:30']],
  ['30 2 * * *', '2026-10-24T00:00Z', ['10-24T00:30', '10-25T00:30', '10-26T01:30']],
  ['30 2 * * *', '2026-10-25T00:30:20Z', ['10-26T01:30']],
  ['30 2 * * *', '2026-10-25T01:10Z', ['10-26T01:30']],
  ['*/30 * * * *', '2026-10-25T00:00Z', ['10-25T00:30', '10-25T01:00', '10-25T01:30', '10-25T02:00']],
])('neither skips nor repeats %s when the clocks change after %s', async (text, after, times) => {
  expect(await timesOf(`${text} Europe/Berlin`, after, times.length)).toEqual(times)
})

it.each([
  ['*/15 * * * *', 0.25],
  ['0 3 * * * Europe/Berlin', 24],
  ['0 9-17 * * 1-5', 64],
  ['@monthly', 31 * 24],
  ['0 0 29 2 *', 1_461 * 24],
])('finds the longest pause of %s', async (text, hours) => {
  expect(await schedulesOf(configWith(text), null)).toMatchObject([{ intervalMs: hours * 3_600_000 }])
})

it.each([
  ['0 3 * *', 'five fields'],
  ['0 3 * * Europe/Berlin', 'five fields'],
  ['0 3 * * ? *', 'five fields'],
  ['0 25 * * *', '0-23'],
  ['0 3 30 2 *', 'day of month'],
  ['0 3 * * * Europe/Berlim', 'Europe/Berlin'],
  ['0 3 * * * BST', 'unknown time zone "BST"'],
  ['0 3 * * * +02:00', 'unknown time zone'],
  ['@every 1h', 'a duration such as 1h'],
  ['03:00', '0 3 * * * Europe/Berlin'],
  [{ cron: '0 3 * * *' }, '0 3 * * * Europe/Berlin'],
])('refuses the schedule %j', async (value, reason) => {
  const config = configWith(value)
  expect([...configMistakes(config), ...(await cronMistakes(config))]).toEqual([
    { path: ['serve', 'schedules', 'audit'], reason: expect.stringContaining(reason) },
  ])
})

it('goes on when the clocks change by half an hour', async () => {
  expect(await timesOf('15 2 * * * Australia/Lord_Howe', '2027-10-02T15:29Z', 2)).toEqual([
    '10-02T15:45',
    '10-03T15:15',
  ])
  expect(await timesOf('0 3 * * * Australia/Lord_Howe', '2027-04-02T00:00Z', 3)).toEqual([
    '04-02T16:00',
    '04-03T16:30',
    '04-04T16:30',
  ])
})

const [minute, hour] = [60_000, 3_600_000]

it.for([
  [{}, {}, {}, { default: minute }],
  [{ schedules: { audit: '1h' } }, {}, {}, { default: minute, audit: hour }],
  [{ interval: '5m', schedules: { audit: '1h' } }, {}, {}, { default: 5 * minute, audit: hour }],
  [{ interval: '5m', schedules: { default: '2m' } }, {}, {}, { default: 2 * minute }],
  [{ interval: '5m' }, { audit: '1h' }, {}, { default: 5 * minute, audit: hour }],
  [{ schedules: { audit: '1h' } }, { default: '2h' }, {}, { audit: hour, default: 2 * hour }],
  [{ schedules: { audit: '1h' } }, { audit: 'off' }, {}, { default: minute }],
  [{ schedules: { default: 'off', audit: '1h' } }, {}, {}, { audit: hour }],
  [{ schedules: { default: 'off' } }, { default: '2m' }, {}, { default: 2 * minute }],
  [
    { schedules: { audit: '1h' } },
    { default: '2m' },
    { interval: '5m' },
    { default: 5 * minute, audit: hour },
  ],
  [{ schedules: { default: 'off' } }, {}, { interval: '5m' }, { default: 5 * minute }],
  [{ schedules: { audit: '1h' } }, {}, { profile: 'pre-deploy' }, { 'pre-deploy': minute, audit: hour }],
  [{ schedules: { audit: '1h' } }, {}, { profile: 'audit' }, { audit: minute }],
  [{ schedules: { default: 'off', audit: '1h' } }, {}, { profile: 'audit' }, { audit: hour }],
  [
    { schedules: { default: 'off', audit: '1h' } },
    {},
    { profile: 'default' },
    { default: minute, audit: hour },
  ],
] as const)(
  'combines %j, the schedules %j of the cluster and the command line %j, the most frequent first',
  async ([serve, schedules, commandLine, expected]) => {
    const config = { serve, clusters: { shop: { addresses: ['a'], schedules } } }
    expect(configMistakes(config)).toEqual([])
    expect(await schedulesOf(config, 'shop', commandLine)).toEqual(
      Object.entries(expected).map(([profile, intervalMs]) => ({ profile, intervalMs })),
    )
  },
)

it('refuses a cluster that would never be checked', async () => {
  const config = { clusters: { shop: { addresses: ['a'], schedules: { default: 'off' } } } }
  await expect(schedulesOf(config, 'shop')).rejects.toThrow('All schedules of the cluster shop are off')
})
