/**
 * Calls below half a second share a group, whose mean hides their median and their tail. Counters show them without further rows.
 * @packageDocumentation
 */

import type { CallGroup } from '@restate-preflight/core/model'

const factor = 1.5
const boundsMs = Array.from({ length: 13 }, (_, index) => Math.round(4 * factor ** index))

/** The columns that count the calls below each bound, from the column `took`. */
export const quickCounters = boundsMs.map((ms) => `sum(CAST(took < ${ms} AS INT)) AS below_${ms}`).join(', ')

/** The column `quick`, which sums them up for the rows that meet a condition. */
export const quickColumn = (condition: string): string =>
  `CASE WHEN ${condition} THEN concat_ws(' ', ${boundsMs.map((ms) => `sum(below_${ms})`).join(', ')}) END AS quick`

/** The durations in a row, scaled so that they have its exact sum. Empty if they are all alike. */
export const spreadIn = ({
  quick = '',
  count,
  took_ms: tookMs,
}: {
  readonly quick?: string
  readonly count: number
  readonly took_ms: number
}): Pick<CallGroup, 'spread'> => {
  if (quick === '') return {}
  const below = quick.split(' ').map(Number)
  const bins = boundsMs
    .map((ms, index) => [ms, (below[index] ?? 0) - (below[index - 1] ?? 0)] as const)
    .filter(([, calls]) => calls > 0)
  if (bins.length < 2 || below.at(-1) !== count) return {}
  const scale = Math.max(tookMs, 0) / bins.reduce((sum, [ms, calls]) => sum + ms * calls, 0)
  return { spread: bins.map(([ms, calls]) => [Math.round(ms * scale), calls]) }
}
