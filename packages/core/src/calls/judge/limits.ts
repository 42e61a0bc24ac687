import type { OutageLimit } from '../../model/index.ts'
import { thresholds } from './thresholds.ts'

/** A restart of a service, with the pause before the next attempt, takes less time. Fewer calls may all have had a bad input. */
export const defaultOutageLimit = {
  seconds: thresholds.outageSeconds,
  calls: thresholds.outageCalls,
} as const

/** The setting `outages` for one handler. */
export type CallLimits = Required<Pick<OutageLimit, 'isOff' | 'seconds' | 'calls' | 'codes'>> &
  Pick<OutageLimit, 'failingShare' | 'durationSeconds'>

/** The entry of a handler has priority over that of its service, and that over the entry for all. */
export const limitsFor = (all: readonly OutageLimit[], service: string, handler: string): CallLimits => {
  const own = [
    ...all.filter((limit) => limit.service === service && limit.handler === handler),
    ...all.filter((limit) => limit.service === service && limit.handler === null),
    ...all.filter((limit) => limit.service === null),
  ]
  return own.reduceRight<CallLimits>((limits, limit) => ({ ...limits, isOff: false, ...limit }), {
    ...defaultOutageLimit,
    isOff: false,
    codes: [],
  })
}
