import { median } from 'simple-statistics'
import type { Sample } from '../store/history.ts'

/** The median of each period, or another summary, by its number, counted back from the last sample. Periods without samples are missing. */
export const mediansPer = (
  periodMs: number,
  samples: readonly Sample[],
  summarize: (values: number[]) => number = median,
): ReadonlyMap<number, Sample> => {
  const end = samples.at(-1)?.at ?? 0
  const periods = Map.groupBy(samples, ({ at }) => Math.floor((end - at) / periodMs))
  return new Map(
    [...periods].map(([number, own]) => [
      number,
      { at: median(own.map(({ at }) => at)), value: summarize(own.map(({ value }) => value)) },
    ]),
  )
}
