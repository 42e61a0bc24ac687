import { compareText } from '@restate-preflight/core'
import { type MetricInfo, numberKey, listMetricSubjects } from '../metrics/metrics.ts'
import type { RecordedNumbers, Sample } from '../store/history.ts'

/**
 * How much a total has risen since its first sample. That of a node starts again with its process. That of the cluster is lower in a run
 * that could not read all of its parts.
 */
export const risesOf = (totals: readonly Sample[], per: MetricInfo['per']): readonly Sample[] => {
  let [risen, last] = [0, totals[0]?.value ?? 0]
  return totals.map(({ at, value }) => {
    if (value < last && per === 'node') last = 0
    risen += Math.max(0, value - last)
    last = Math.max(last, value)
    return { at, value: risen }
  })
}

/** The requests to one node that have failed with one code, in each run. */
export interface ErrorSeries {
  readonly node: string
  readonly code: string
  readonly samples: readonly Sample[]
}

/** A series for each pair of a node and a code that occurs. */
export const errorSeriesIn = (runs: readonly RecordedNumbers[]): readonly ErrorSeries[] =>
  [...new Set(runs.flatMap(({ numbers }) => listMetricSubjects(numbers, 'error-codes')))]
    .sort(compareText)
    .map((subject) => ({
      node: subject.slice(0, subject.lastIndexOf(' ')),
      code: subject.slice(subject.lastIndexOf(' ') + 1),
      samples: runs.map(({ at, numbers }) => ({
        at,
        value: numbers[numberKey('error-codes', subject)] ?? 0,
      })),
    }))
