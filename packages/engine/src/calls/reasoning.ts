import { type HandlerVerdict, judgeRules } from '@restate-preflight/core/host'
import type { Reasoning } from './traffic-report.ts'

/** The rule and the baseline of a verdict, as reports show them. */
export const reasoningOf = ({ rule, baseline, ongoing }: HandlerVerdict): Reasoning => ({
  rule,
  ruleText: judgeRules[rule],
  baseline: {
    calls: Math.round(baseline.calls),
    seconds: Math.round(baseline.seconds),
    failingShare: Number(baseline.failingShare.toPrecision(3)),
    p90Ms: msOf(baseline.p90Seconds),
    lateMs: msOf(baseline.lateSeconds),
  },
  ...(Object.keys(ongoing).length > 0 && {
    ongoing: Object.fromEntries(
      Object.entries(ongoing).map(([result, share]) => [result, Number(share.toPrecision(3))]),
    ),
  }),
})

const msOf = (seconds: number | null): number | null =>
  seconds === null ? null : Math.round(1_000 * seconds)
