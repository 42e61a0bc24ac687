import type { Finding } from '@restate-preflight/core'
import { elapsed } from '@restate-preflight/core/host'

const ordinals = ['second', 'third', 'fourth', 'fifth', 'sixth', 'seventh', 'eighth', 'ninth', 'tenth']

/** `for 2 h 14 min, third time this week`; empty if recorded runs show the finding for the first time. */
export const findingHistoryText = ({ history }: Finding, now: string): string => {
  if (history === undefined) return ''
  const ms = Date.parse(now) - Date.parse(history.since)
  const times = history.timesInWeek
  return [
    ...(ms < 1_000 ? [] : [`for ${elapsed(ms)}`]),
    ...(times < 2 ? [] : [times > 10 ? `${times} times this week` : `${ordinals[times - 2]} time this week`]),
  ].join(', ')
}
