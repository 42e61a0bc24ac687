import { compareText } from '@restate-preflight/core'
import { type MetricId, numberKey, listMetricSubjects } from '../metrics/metrics.ts'
import type { RecordedNumbers, Sample } from '../store/history.ts'
import { samplesOf } from './samples-of.ts'

/** The recorded services of a metric, the one with the highest value first. */
export const rankRecordedServices = (
  runs: readonly RecordedNumbers[],
  metric: MetricId,
): readonly string[] => {
  const peaks = new Map<string, number>()
  for (const { numbers } of runs)
    for (const service of listMetricSubjects(numbers, metric))
      peaks.set(service, Math.max(peaks.get(service) ?? 0, numbers[numberKey(metric, service)] ?? 0))
  return [...peaks].toSorted(([a, x], [b, y]) => y - x || compareText(a, b)).map(([service]) => service)
}

/** The values of a metric for a service. */
export const serviceSamples = (
  runs: readonly RecordedNumbers[],
  metric: MetricId,
  service: string,
): readonly Sample[] =>
  (metric === 'service-calls-waiting' ? waitingCallsOf : samplesOf)(runs, metric, service)

/**
 * The waiting calls of a service. A run records only the services with the most. If one of them has none, neither has a service that the
 * run leaves out. Otherwise, its number is unknown.
 */
const waitingCallsOf = (
  runs: readonly RecordedNumbers[],
  metric: MetricId,
  service: string,
): readonly Sample[] =>
  runs.flatMap(({ at, numbers }) => {
    const of = (name: string) => numbers[numberKey(metric, name)]
    const value = of(service)
    if (value !== undefined) return { at, value }
    return listMetricSubjects(numbers, metric).some((other) => of(other) === 0) ? { at, value: 0 } : []
  })
