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
  /** Without the outages of single services. */
  readonly ofCluster?: Availability
  /** The services with the 20 latest outages, the worst first. Outages of the cluster count for each of them. */
  readonly services?: readonly (Availability & { readonly service: string })[]
}

/** A run, and whether it found the cluster available. */
interface Reading {
  readonly at: number
  readonly isAvailable: boolean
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

/** A run is unavailable if nothing answered, or during an outage, as `isAvailable` decides for its report. Null with fewer than two runs. */
export const availabilityIn = async (
  history: History,
  cluster: number,
  from: number,
  pauses: readonly RunGap[],
): Promise<Availabilities | null> => {
  const failing = await history.numbers(cluster, {
    metrics: ['partitions-stopped'],
    from,
    verdict: 'failing',
  })
  const stopped = samplesOf(failing, 'partitions-stopped', null)
  const stalledAt = new Set(stopped.filter(({ value }) => value > 0).map(({ at }) => at))
  const runs = (await history.runs(cluster, { from, limit: maxRuns })).toReversed()
  const outages = await history.periods(cluster, { from, kinds: ['outage'] })
  const during = (own: readonly Period[]): Availability | null => {
    const isInOutage = coveredBy(own)
    const readings = runs.map(({ at, state }) => ({
      at,
      isAvailable: !isInOutage(at) && !withoutService.has(state) && !stalledAt.has(at),
    }))
    return availabilityOf(readings, pauses)
  }
  const of = (service: string | null): Availability | null =>
    during(outages.filter((outage) => [null, service].includes(serviceIn(outage))))
  const names = [...new Set(outages.toReversed().flatMap((outage) => serviceIn(outage) ?? []))].slice(
    0,
    maxServices,
  )
  const whole = during(outages)
  if (whole === null || names.length === 0) return whole
  const services = names.map((service) => ({ ...whole, ...of(service), service }))
  return { ...whole, ofCluster: of(null) ?? whole, services: services.sort((a, b) => a.percent - b.percent) }
}

/** Each reading counts until the next one. Pauses count as neither available nor unavailable. */
export const availabilityOf = (
  readings: readonly Reading[],
  pauses: readonly RunGap[],
): Availability | null => {
  const pausedAt = new Set(pauses.map(({ since }) => since))
  let [checkedMs, unavailableMs] = [0, 0]
  for (const [index, { at, isAvailable }] of readings.entries()) {
    const ms = pausedAt.has(at) ? 0 : (readings[index + 1]?.at ?? at) - at
    checkedMs += ms
    if (!isAvailable) unavailableMs += ms
  }
  if (checkedMs === 0) return null
  // An outage never shows as 100, even if only the last run has seen it.
  const highest = readings.every(({ isAvailable }) => isAvailable) ? 100 : 99.99
  return {
    percent: Math.min(Math.floor((10_000 * (checkedMs - unavailableMs)) / checkedMs) / 100, highest),
    checkedSeconds: Math.round(checkedMs / 1_000),
    unavailableSeconds: Math.round(unavailableMs / 1_000),
  }
}

/** Whether a time is within one of the periods. Both the periods and the times that are asked for must be in ascending order. */
const coveredBy = (periods: readonly Period[]): ((at: number) => boolean) => {
  let [next, coveredUntil] = [0, -Infinity]
  return (at) => {
    for (let period = periods[next]; period !== undefined && period.since <= at; period = periods[++next])
      coveredUntil = Math.max(coveredUntil, period.until)
    return at <= coveredUntil
  }
}
