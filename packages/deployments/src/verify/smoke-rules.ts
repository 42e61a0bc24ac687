/** The rules about the smoke test. `judge-release.ts` has their order. */
import { agree, counted } from '@restate-preflight/core'
import { countOf, type HandlerVerdict } from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import type { ReleaseEvidence, ReleaseRule } from './evidence.ts'
import { nameReleaseAndBaseline, listHandlerNames } from './release-words.ts'
import { failed, inconclusive } from './rulings.ts'
import { smokeGroupsOf } from './smoke-calls.ts'

export const smokeTestFailed: ReleaseRule = (evidence) => {
  const { smoke, release, verdicts } = evidence
  if (smoke?.exitCode === undefined || smoke.exitCode === 0) return undefined
  const isUnreached = smoke.endedAt !== undefined && smokeCallsOf(evidence) === 0
  return {
    ...failed(
      'smoke-test-failed',
      `${nameReleaseAndBaseline(release, evidence.handlers).subject} failed the smoke test`,
      {
        broken: verdicts.filter(({ trouble, doubt }) => (trouble ?? doubt) !== undefined),
        hasWorked:
          release.services.some(({ earlierRevision }) => earlierRevision > 0) &&
          !evidence.handlers.some(({ before }) => before !== null && 2 * before.failed > before.calls),
      },
    ),
    notes: [
      `${smoke.program} exited with ${smoke.exitCode}.`,
      ...(isUnreached ? ['No call to the new code was seen, so the cause may be in the test.'] : []),
    ],
  }
}

export const smokeTestRuns: ReleaseRule = (evidence) => {
  const { smoke, aloneSeconds } = evidence
  if (smoke === undefined || smoke.exitCode !== undefined || aloneSeconds <= 0) return undefined
  const because = `the smoke test has not ${smoke.startedAt === undefined ? 'started' : 'ended'}`
  return inconclusive(evidence, 'smoke-test-unfinished', because)
}

export const smokeTestMadeNoCall: ReleaseRule = (evidence) =>
  evidence.smoke?.endedAt === undefined || smokeCallsOf(evidence) > 0
    ? undefined
    : {
        result: 'inconclusive',
        rule: 'smoke-test-without-calls',
        because: 'the smoke test succeeded, but no call to the new code was seen',
        steps: [
          'Make sure that the smoke test calls this deployment through the ingress of this cluster, and does not reuse idempotency keys or workflow IDs.',
        ],
        waitsFor: null,
      }

export const smokeCallsAreOpen: ReleaseRule = (evidence) => {
  const openOf = (own: HandlerVerdict): readonly CallGroup[] =>
    smokeGroupsOf(own, evidence).filter(
      (group) => group.state !== 'succeeded' && group.state !== 'failed' && own.results.get(group) !== 'ok',
    )
  const waiting = evidence.verdicts.filter((own) => openOf(own).length > 0)
  const count = countOf(waiting.flatMap(openOf))
  if (count === 0) return undefined
  const because = `${counted(count, 'call')} to ${listHandlerNames(waiting)} ${agree(count, 'is', 'are')} still open after the smoke test`
  return inconclusive(evidence, 'undecided', because)
}

/** The calls that began during the smoke test. Restate does not show which client made them. */
export const smokeCallsOf = (evidence: ReleaseEvidence): number =>
  countOf(evidence.verdicts.flatMap((own) => smokeGroupsOf(own, evidence)))
