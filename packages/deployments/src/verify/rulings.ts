/** The rulings against a release, with their advice. */
import { type ActionText, preflight } from '@restate-preflight/core'
import type { ReleaseEvidence, InterimResult } from './evidence.ts'
import { minutesForCalls } from './rate.ts'

/** A final failure. Its only advice is the rollback. */
export const failed = (
  rule: string,
  because: string,
  blame: NonNullable<InterimResult['blame']>,
): InterimResult => ({
  result: 'failed',
  rule,
  because,
  blame,
  steps: [],
  waitsFor: null,
})

/** A reason to keep watching. */
export const inconclusive = (
  evidence: ReleaseEvidence,
  rule: string,
  because: string,
  ...steps: readonly ActionText[]
): InterimResult => ({
  result: 'inconclusive',
  rule,
  because,
  steps: evidence.isSuperseded ? steps : [watchLonger(evidence), ...steps],
  waitsFor: because,
})

/** The arguments that verify the same release again. */
export const sameRelease = ({ release, aloneSeconds }: ReleaseEvidence): readonly string[] => [
  'verify',
  release.deployment.id,
  ...(release.since === undefined ? [] : ['--since', release.since]),
  ...(aloneSeconds === Infinity ? [] : ['--overlap', '1s']),
]

const longerMinutes = 10

const watchLonger = (evidence: ReleaseEvidence): ActionText => {
  // The arguments of a smoke test can contain secrets, so its command is not repeated.
  if (evidence.smoke !== undefined)
    return 'If the smoke test or its calls need more time, run it again with a longer --for.'
  const minutes = Math.max(longerMinutes, minutesForCalls(evidence) ?? 0)
  return {
    text: 'Call the service, or watch it for longer:',
    command: preflight(
      ...sameRelease(evidence),
      '--for',
      `${minutes}m`,
      '--min-calls',
      String(evidence.minCalls),
    ),
  }
}
