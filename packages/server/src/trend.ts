import { instantOf } from '@restate-preflight/core/host'
import type { MetricInfo, Sample } from '@restate-preflight/history'

/** A recorded number over time, as shown in a small chart. */
export interface Trend extends Pick<MetricInfo, 'id' | 'title'> {
  /** The name of the service; missing for numbers of the cluster. */
  readonly service?: string
  /** `per second` for a count that only grows. */
  readonly unit: Exclude<MetricInfo['unit'], 'total'> | 'per second'
  readonly points: readonly { readonly at: string; readonly value: number }[]
}

/** More points cannot be seen in a small chart. */
const maxPoints = 200

/** Growing counts become rates. If there are too many points, the highest one of each part is kept, so that peaks remain visible. */
export const buildChartTrend = ({ id, title, unit }: MetricInfo, samples: readonly Sample[]): Trend => {
  const values = unit === 'total' ? ratesOf(withoutCloseSamples(samples)) : samples
  const start = values[0]?.at ?? 0
  // The parts have the same duration, because the history keeps fewer runs of earlier days.
  const partMs = values.length <= maxPoints ? 1 : ((values.at(-1)?.at ?? 0) - start + 1) / maxPoints
  const highest = Map.groupBy(values, ({ at }) => Math.floor((at - start) / partMs))
    .values()
    .flatMap((part) => part.toSorted((a, b) => b.value - a.value).slice(0, 1))
  return {
    id,
    title,
    unit: unit === 'total' ? 'per second' : unit,
    points: [...highest].map(({ at, value }) => ({ at: instantOf(at), value })),
  }
}

/** The nodes pass their counts on with a delay, so two runs in quick succession can read the same one. */
const withoutCloseSamples = (samples: readonly Sample[]): readonly Sample[] => {
  const kept: Sample[] = []
  for (const sample of samples)
    if (sample.at - (kept.at(-1)?.at ?? -Infinity) >= minDistanceMs) kept.push(sample)
  return kept
}

const minDistanceMs = 4_000

/** A count that falls has started again. */
const ratesOf = (samples: readonly Sample[]): readonly Sample[] =>
  samples.slice(1).flatMap(({ at, value }, index) => {
    const before = samples[index]
    return before === undefined || value < before.value || at <= before.at
      ? []
      : [{ at, value: (1_000 * (value - before.value)) / (at - before.at) }]
  })
