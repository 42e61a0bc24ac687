import type { CallFigures } from '@restate-preflight/engine'

/** What each run records of the calls of a service. */
export const trafficMetrics = {
  'service-call-rate': {
    title: 'calls a minute to a service, over 15 minutes',
    unit: 'count',
    read: ({ perMinute }: CallFigures) => shortened(perMinute),
  },
  'service-calls-failing': {
    title: 'share of the calls to a service that fail, over 15 minutes',
    unit: 'percent',
    read: ({ calls, failed }: CallFigures) => (calls === 0 ? null : shortened((100 * failed) / calls)),
  },
  'service-call-duration': {
    title: 'median duration of the calls to a service, over 15 minutes',
    unit: 'milliseconds',
    read: ({ medianMs }: CallFigures) => medianMs && shortened(medianMs),
  },
} as const

/** More digits would change in each run, and only changes take space. */
const shortened = (value: number): number => Number(value.toPrecision(3))
