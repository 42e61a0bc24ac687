import { durationText, withSeparators } from '@restate-preflight/core/host'
import type { CallFigures } from '@restate-preflight/engine'

/** The figures of calls as the cells of a table, by the titles of their columns. Estimates begin with `~`. */
export const callCells = (
  figures: CallFigures,
): Readonly<Record<'calls' | 'failed' | 'open' | 'median' | 'p90', string>> => {
  const { calls, failed, open, medianMs, p90Ms, isEstimate } = figures
  const mark = isEstimate ? '~' : ''
  return {
    calls: mark + withSeparators(calls),
    failed: calls === 0 ? '-' : mark + shareText(failed / calls),
    open: withSeparators(open),
    median: medianMs === null ? '-' : durationText(medianMs),
    p90: p90Ms === null ? '-' : durationText(p90Ms),
  }
}

/** `35%`, `0.4%`. Rounding never turns some calls into none or all. */
export const shareText = (share: number): string => {
  if (share <= 0 || share >= 1) return share <= 0 ? '0%' : '100%'
  if (share < 0.001) return '<0.1%'
  return `${share < 0.01 ? Math.round(1_000 * share) / 10 : Math.min(Math.round(100 * share), 99)}%`
}
