import { agree } from '@restate-preflight/core'
import { durationText, elapsed, withSeparators } from '@restate-preflight/core/host'
import type { Reasoning } from '@restate-preflight/engine'
import { shareText } from './call-cells.ts'

/** The baseline of a handler and the deciding rule, as two paragraphs. */
export const reasoningTexts = (reasoning: Reasoning | undefined): readonly string[] => {
  if (reasoning === undefined) return []
  const { calls, seconds, failingShare, p90Ms, lateMs } = reasoning.baseline
  // The judge does not tell quicker calls apart.
  const within =
    p90Ms === null ? '' : `, and 9 of 10 successes take up to ${durationText(Math.max(p90Ms, 500))}`
  const extent = `${withSeparators(calls)} ${agree(calls, 'call', 'calls')} in ${elapsed(seconds * 1_000)}`
  const usual = calls === 0 ? 'no earlier calls' : `${shareText(failingShare)} fail${within} (${extent})`
  return [
    `Baseline: ${usual}.${lateMs === null ? '' : ` A call is late after ${durationText(lateMs)}.`}`,
    `Rule ${reasoning.rule}: ${reasoning.ruleText}`,
  ]
}
