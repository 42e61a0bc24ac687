import { elapsedToSecond } from '@restate-preflight/core/host'
import { comparePeriod } from '@restate-preflight/history'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { type Fault, playServe, type Profile, second, toText } from '../../test/played-serve.ts'
import { utcTime } from '../utc-time.ts'
import { alertBodyOf } from './message.ts'

/** The faults that are outages, with a part of their title. */
const outages = { Cart: 'Cart/add', Stock: 'Stock/count', N1: 'stalled', silence: 'no node answers' } as const

/** In each minute, faults begin or end, and then the checks run. Before that, `serve` can be down, or nothing can happen for a while. */
const stories = fc.array(
  fc.record({
    toggled: fc.oneof(
      fc.subarray<Fault>(['Cart'], { minLength: 1 }),
      fc.subarray<Fault>(['Cart', 'Stock', 'N1', 'N5', 'silence'], { maxLength: 2 }),
    ),
    changesAt: fc.integer({ min: 1, max: 29 }),
    otherProfile: fc.constantFrom<Profile | null>(null, null, 'audit', 'partial'),
    downMinutes: fc.constantFrom(null, null, null, null, 0, 3, 40),
    areStuck: fc.boolean(),
  }),
  { minLength: 3, maxLength: 14, size: 'max' },
)
type Story = typeof stories extends fc.Arbitrary<infer T> ? T : never

/** When a fault began and ended, in seconds. */
interface Truth {
  readonly fault: Fault
  readonly since: number
  until: number
}

const play = async (story: Story) => {
  const serve = await playServe()
  const truths: Truth[] = []
  const checks: { readonly at: number; readonly isSilent: boolean }[] = []
  const ongoing = () => truths.filter(({ until }) => until === Infinity)
  let now = 0
  const check = async (at: number, profile: Profile = 'default', areStuck = false) => {
    // Only the first run that sees a handler fail finds its first bad call.
    const isSeen = ({ since }: Truth) => checks.some((one) => one.at > since && !one.isSilent)
    const faults = Object.fromEntries(ongoing().map((one) => [one.fault, isSeen(one) ? at - 10 : one.since]))
    await serve.check(at, faults, { profile, areStuck })
    if (profile === 'default') checks.push({ at, isSilent: 'silence' in faults })
  }
  await check(0)
  for (const { toggled, changesAt, otherProfile, downMinutes, areStuck } of story) {
    // The history cannot tell what has happened while no node answered.
    const isSilent = ongoing().some(({ fault }) => fault === 'silence')
    for (const fault of isSilent || toggled.includes('silence') ? (['silence'] as const) : toggled) {
      const truth = ongoing().find((one) => one.fault === fault)
      if (truth === undefined) truths.push({ fault, since: now + changesAt, until: Infinity })
      else truth.until = now + changesAt
    }
    if (downMinutes !== null) await serve.restart()
    now += 60 * (1 + (downMinutes ?? 0))
    if (otherProfile !== null) await check(now - 20, otherProfile, areStuck)
    await check(now, 'default', areStuck)
  }
  for (const truth of ongoing()) truth.until = now + 1
  // The last check comes after the delay of any message.
  for (const seconds of [60, 120, 2_000]) await check(now + seconds)
  return Object.assign(serve, { truths, checks })
}

it(
  'shows the same times for each outage everywhere, no later than the next check after the truth',
  { timeout: 120_000 },
  async () => {
    const property = fc.property(stories, async (story) => {
      await using serve = await play(story)
      const { alerts, truths, checks } = serve
      const timeline = (await serve.timeline()) ?? expect.unreachable()
      const [shop = expect.unreachable()] = await serve.history().clusters()
      const diff = await comparePeriod(serve.history(), shop, Date.parse(second(0)))
      const list = await serve.read('/incidents')
      const ends = [...Map.groupBy(alerts, ({ incident }) => incident).values()].flatMap((own) =>
        own.slice(-1),
      )
      const nextCheck = (after: number) => second(checks.find(({ at }) => at > after)?.at ?? NaN)
      const timesOf = ({ since, until }: { since: string; until: string | null }) => ({ since, until })

      for (const [fault, title] of Object.entries(outages)) {
        const isOwn = ({ kind, value }: { kind: string; value: string }) =>
          fault === 'silence' ? value === 'no-contact' : kind === 'outage' && value.includes(title)
        const recorded = timeline.events.filter(isOwn).map(timesOf)
        const own = truths.filter((truth) => truth.fault === fault)
        expect(recorded).toHaveLength(own.length)
        for (const [index, { since, until }] of own.entries()) {
          const shown = recorded[index] ?? expect.unreachable()
          expect(shown.since >= second(since) && shown.since <= nextCheck(since)).toBe(true)
          expect((shown.until ?? '') >= second(until) && (shown.until ?? '') <= nextCheck(until)).toBe(true)
          if (fault === 'Cart' || fault === 'Stock') expect(shown.since).toBe(second(since))
        }
        expect(diff.outages?.filter(isOwn).map(timesOf)).toEqual(recorded)
        if (fault !== 'silence')
          expect(timeline.outages.filter(({ problem }) => problem.includes(title)).map(timesOf)).toEqual(
            recorded,
          )
        const announced = ends
          .flatMap(({ problems = [] }) => problems)
          .filter((problem) => problem.kind === 'outage' && problem.title.includes(title))
          .map(timesOf)
          .toSorted((a, b) => Date.parse(a.since) - Date.parse(b.since))
        // A single check without an answer, and a handler that takes the place of another one, need a second check.
        if (fault === 'N1') expect(announced).toEqual(recorded)
        else expect(recorded).toEqual(expect.arrayContaining(announced))
      }

      for (const last of ends) {
        const { incident, since, endedAt = '', problems = [], durationSeconds, link, problem } = last
        expect(last.change).toBe('resolved')
        expect([since, endedAt]).toEqual([
          problems[0]?.since,
          problems
            .map(({ until }) => until)
            .toSorted()
            .at(-1),
        ])
        let troubled = 0
        for (let at = Date.parse(since); at < Date.parse(endedAt); at += 1_000)
          if (problems.some((one) => Date.parse(one.since) <= at && at < Date.parse(one.until ?? '')))
            troubled++
        expect(durationSeconds).toBe(troubled)
        expect(new Set(alerts.filter((one) => one.incident === incident).map((one) => one.since)).size).toBe(
          1,
        )

        const duration = /duration ([^,·]*\w)/u.exec(alertBodyOf([last], 'slack', 0))?.[1] ?? ''
        expect(duration.replace('at most ', '')).toBe(elapsedToSecond(1_000 * troubled))
        const { text } = await serve.read(link)
        expect(text).toContain(`Resolved: ${problem}`)
        expect(text).toContain(`Lasted ${duration} began ${utcTime(since)} ended ${utcTime(endedAt)}`)
        const row = toText(
          new RegExp(`<tr id="incident-${incident}".*?</tr>`, 'su').exec(list.html)?.[0] ?? '',
        )
        expect(row).toContain(problem)
        expect(row).toContain(`Resolved ${utcTime(since)} ${duration}`)
      }

      // No incident dates a fault before it began, or goes on because of one that began after all of its own had ended.
      for (const { since, problems = [] } of ends) {
        expect(truths.some((truth) => second(truth.since) <= since && since <= nextCheck(truth.since))).toBe(
          true,
        )
        for (const [index, { key, since: start }] of problems.entries()) {
          const earlier = problems.slice(0, index)
          const isRelapse = earlier.some((one) => one.key === key)
          if (index > 0 && !isRelapse)
            expect(earlier.some(({ until }) => Date.parse(until ?? '') >= Date.parse(start) - 60_000)).toBe(
              true,
            )
        }
      }
    })
    await fc.assert(property, { numRuns: 40 })
  },
)
