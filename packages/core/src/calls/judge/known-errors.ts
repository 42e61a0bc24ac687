import type { CallGroup } from '../../model/index.ts'
import { changedAgo } from './ages.ts'
import type { CallEvidence } from './evidence.ts'
import { groupsIn } from './series.ts'
import { thresholds } from './thresholds.ts'

/** Whether the error of some calls is in the baseline, was only seen in an incident, or was not seen before. */
export const recognizeErrors = (
  evidence: CallEvidence,
): ((group: CallGroup) => 'usual' | 'returned' | 'new') => {
  const { groups, trends, releaseSeconds, isNewRelease } = evidence
  const { usual, now } = trends.failed
  const presentSeconds = isNewRelease ? releaseSeconds : (now.slices[0]?.ageSeconds ?? 0)
  const learnedSeconds = usual.calls > 0 ? Infinity : presentSeconds - thresholds.learningSeconds
  const past = isNewRelease
    ? usual.slices.filter(({ ageSeconds }) => ageSeconds > releaseSeconds)
    : [
        ...usual.slices,
        ...now.slices.filter(
          ({ ageSeconds }) => ageSeconds > Math.min(thresholds.recentSeconds, learnedSeconds),
        ),
      ]
  const kindsIn = (all: readonly CallGroup[]) => new Set(all.flatMap(({ error }) => error?.kind ?? []))
  const known = kindsIn(groupsIn(past))
  const seen = kindsIn(groups.filter((group) => changedAgo(group).oldest > presentSeconds))
  const isUndecidable = past.length === 0 || known.size > thresholds.maxErrorKinds
  return ({ error }) => {
    if (error === undefined || isUndecidable || known.has(error.kind)) return 'usual'
    return seen.has(error.kind) ? 'returned' : 'new'
  }
}
