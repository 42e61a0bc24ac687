/** Whether the traffic from before a release can bring the calls that a pass needs. */
import { counted } from '@restate-preflight/core'
import { countOf, elapsed } from '@restate-preflight/core/host'
import type { ReleaseEvidence } from './evidence.ts'

/** Calls arrive unevenly, so the advised time is this much longer than the mean. */
const margin = 1.5

/** A pipeline is not advised to wait for longer. */
const maxMinutes = 120

/** The rate is that of this time before the release, if it had calls. */
const recentSeconds = 900

/** The value of `--for` that brings enough calls at the earlier rate, if a pipeline can wait that long. */
export const minutesForCalls = (evidence: ReleaseEvidence): number | undefined => {
  // The calls can come more slowly than before, and a shorter time than that of this run would not help.
  const seconds = Math.max(evidence.minCalls / earlierPerSecond(evidence), evidence.forSeconds)
  const minutes = Math.ceil((margin * seconds) / 60)
  return minutes <= maxMinutes ? minutes : undefined
}

/** A warning if the run will probably end for lack of calls. */
export const rateHint = (evidence: ReleaseEvidence): string | undefined => {
  const { smoke, minCalls, provenCalls, leftSeconds, aloneSeconds } = evidence
  const perSecond = earlierPerSecond(evidence)
  const expected = provenCalls + perSecond * (leftSeconds + Math.min(aloneSeconds, 0))
  if (smoke !== undefined || expected >= minCalls) return undefined
  const minutes = minutesForCalls(evidence)
  const rate =
    perSecond === 0
      ? 'No calls from before the release were found'
      : `Before the release, a call came every ${elapsed(1_000 / perSecond)}`
  const advice = minutes === undefined ? 'Let' : `Use --for ${minutes}m, or let`
  return `${rate}, so ${counted(minCalls, 'call')} may not come in time. ${advice} verify run a smoke test: add -- ./smoke-test`
}

const earlierPerSecond = ({ verdicts }: ReleaseEvidence): number => {
  const earlier = verdicts
    .flatMap(({ groups, releaseSeconds }) =>
      groups.map(({ count, started }) => ({ count, seconds: started[0] - releaseSeconds })),
    )
    .filter(({ seconds }) => seconds > 0)
  const span = earlier.reduce((longest, { seconds }) => Math.max(longest, seconds), 1)
  const recent = countOf(earlier.filter(({ seconds }) => seconds <= recentSeconds))
  return recent > 0 ? recent / Math.min(span, recentSeconds) : countOf(earlier) / span
}
