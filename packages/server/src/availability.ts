import { type History, type Period, type RunGap, samplesOf, serviceIn } from '@restate-preflight/history'

/** How long a cluster could execute calls, as seen by its checks. */
export interface Availability {
  /** The share of the checked time in which it was available, from 0 to 100. */
  readonly percent: number
  readonly checkedSeconds: number
  readonly unavailableSeconds: number
}

/** The availability with all outages counted. If single services had outages, it is also split into its parts. */
export interface Availabilities extends Availability {
  /** The duration of all outages, as their events show it. Missing unless a part of them was not checked. */
  readonly outageSeconds?: number
  /** Without the outages of single services. */
  readonly ofCluster?: Availability
  /** The services with the 20 latest outages, the worst first. Outages of the cluster count for each of them. */
  readonly services?: readonly (Availability & { readonly service: string })[]
}

/** The time that is shown. */
interface CheckedTime {
  readonly from: number
  readonly pauses: readonly RunGap[]
  /** An outage that no run has seen for longer no longer counts. */
  readonly maxPauseMs: number
}

/** States in which no call is executed. For the runs of earlier versions, which recorded no outages, they stand in for them. */
const withoutService: ReadonlySet<string> = new Set([
  'no-contact',
  'split',
  'unprovisioned',
  'provisioning',
  'forming',
])

/** More than the history keeps with an interval of 10 s. */
const maxRuns = 150_000
const maxServices = 20

/** The cluster is unavailable from the start to the end of each outage, and while nothing answers. Null with fewer than two runs. */
export const measureClusterAvailability = async (
  history: History,
  cluster: number,
  { from, pauses, maxPauseMs }: CheckedTime,
): Promise<Availabilities | null> => {
  const failing = await history.numbers(cluster, {
    metrics: ['partitions-stopped'],
    from,
    verdict: 'failing',
  })
  const stopped = samplesOf(failing, 'partitions-stopped', null)
  const stalledAt = new Set(stopped.filter(({ value }) => value > 0).map(({ at }) => at))
  const runs = (await history.runs(cluster, { from, limit: maxRuns })).toReversed()
  const [first, last] = [runs[0], runs.at(-1)]
  if (first === undefined || last === undefined) return null
  const checked = { since: first.at, until: last.at }
  const stalls = runs.flatMap(({ at, state }, index) =>
    withoutService.has(state) || stalledAt.has(at) ? { since: at, until: runs[index + 1]?.at ?? at } : [],
  )
  const outages = await history.periods(cluster, { from, kinds: ['outage'] })
  const toSeenTime = ({ began, until, ended }: Period): RunGap => {
    const end = ended ?? last.at
    return { since: began, until: end - until <= maxPauseMs ? end : until }
  }
  const during = (own: readonly Period[]): Availability | null =>
    measureShareWithoutOutages(checked, [...stalls, ...own.map(toSeenTime)], pauses)
  const of = (service: string | null): Availability | null =>
    during(outages.filter((outage) => [null, service].includes(serviceIn(outage))))
  const names = [...new Set(outages.toReversed().flatMap((outage) => serviceIn(outage) ?? []))].slice(
    0,
    maxServices,
  )
  const seen = during(outages)
  if (seen === null) return null
  const recorded = outages.map(({ began, until, ended }) => ({ since: began, until: ended ?? until }))
  const outageSeconds = Math.round(measureUnion([...stalls, ...recorded], checked) / 1_000)
  const whole = outageSeconds > seen.unavailableSeconds ? { ...seen, outageSeconds } : seen
  if (names.length === 0) return whole
  const services = names.map((service) => ({ ...seen, ...of(service), service }))
  return { ...whole, ofCluster: of(null) ?? seen, services: services.sort((a, b) => a.percent - b.percent) }
}

/** The share of a time without outages. Pauses count as neither available nor unavailable. */
export const measureShareWithoutOutages = (
  time: RunGap,
  outages: readonly RunGap[],
  pauses: readonly RunGap[],
): Availability | null => {
  const pausedMs = measureUnion(pauses, time)
  const checkedMs = time.until - time.since - pausedMs
  if (checkedMs === 0) return null
  const unavailableMs = measureUnion([...outages, ...pauses], time) - pausedMs
  // An outage never shows as 100, even if only the last run has seen it.
  const highest = outages.some(({ until }) => until >= time.since) ? 99.99 : 100
  return {
    percent: Math.min(Math.floor((10_000 * (checkedMs - unavailableMs)) / checkedMs) / 100, highest),
    checkedSeconds: Math.round(checkedMs / 1_000),
    unavailableSeconds: Math.round(unavailableMs / 1_000),
  }
}

/** How much of a time the parts cover, in milliseconds. They can overlap. */
export const measureUnion = (parts: readonly RunGap[], time: RunGap): number => {
  let [total, covered] = [0, time.since]
  for (const { since, until } of parts.toSorted((a, b) => a.since - b.since)) {
    const end = Math.min(until, time.until)
    total += Math.max(end - Math.max(since, covered), 0)
    covered = Math.max(covered, end)
  }
  return total
}
