import { agree } from '@restate-preflight/core'
import { durationText, elapsed, withSeparators } from '@restate-preflight/core/host'
import type { Reasoning } from '@restate-preflight/engine'
import { shareText } from './call-cells.ts'

/** The baseline of a handler and the deciding rule, as two paragraphs. */
export const reasoningTexts = (reasoning: Reasoning | undefined): readonly string[] => {
  if (reasoning === undefined) return []
  const { calls, seconds, failingShare, lateMs } = reasoning.baseline
  const extent = `${withSeparators(calls)} ${agree(calls, 'call', 'calls')} in ${elapsed(seconds * 1_000)}`
  const usual = calls === 0 ? 'no earlier calls' : `${shareText(failingShare)} fail (${extent})`
  return [
    `Baseline: ${usual}.${lateMs === null ? '' : ` A call is late after ${durationText(lateMs)}.`}`,
    `Rule ${reasoning.rule}: ${reasoning.ruleText}`,
  ]
}
