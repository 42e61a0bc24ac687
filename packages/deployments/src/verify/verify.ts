import { facts, valueOf } from '@restate-preflight/core'
import { abortCause, exitCodes, reportSchemaVersion, signalExitCode } from '@restate-preflight/engine'
import { drive, withMemberReads } from '@restate-preflight/engine/parts'
import { findingRelease } from './find-release.ts'
import type { ServiceRelease } from './release.ts'
import { type SmokeResult, type SmokeTest, watchSmokeTest } from './smoke-test.ts'
import { type ComparisonInput, withStaleRegistration } from './stale-registration.ts'
import type { VerifyReport } from './verify-report.ts'
import { watching } from './watching.ts'

export interface VerifyInput extends ComparisonInput {
  readonly tool: VerifyReport['tool']
  /** For how long old code may still answer after the release was found. `forMs` comes on top. Default: no call is from old code. */
  readonly overlapMs?: number | undefined
  readonly forMs: number
  readonly minCalls: number
  /** Runs after the overlap. A pass then needs its success, and the end of the calls that began meanwhile. */
  readonly smokeTest?: SmokeTest | undefined
}

/**
 * Watches the calls of a deployment until it is clear whether it does as well as the one before.
 * @throws PreflightError RP1052 if the deployment is not registered.
 */
export const verify = async (input: VerifyInput): Promise<VerifyReport> => {
  const { tool, signal, clock, forMs, minCalls, since, overlapMs, smokeTest } = input
  const startedMs = clock.now()
  const { first, initial, last, found } = await drive(findingRelease(input, startedMs), input)
  const finish = (result: SmokeResult, release?: ServiceRelease): VerifyReport => {
    const { waitsFor: _, hint: _hint, smokeCalls = 0, smokeRun, ...judgement } = result
    const api = valueOf(initial, facts.adminApi)
    const { id = '', address = '', createdAt = '' } = release?.deployment ?? {}
    return {
      schemaVersion: reportSchemaVersion,
      tool,
      run: {
        adminUrl: api?.address ?? first.adminUrl ?? null,
        startedAt: first.takenAt,
        durationMs: Math.round(clock.now() - startedMs),
        forMs,
        minCalls,
        ...(since !== undefined && { since }),
      },
      cluster: { versions: api === undefined ? [] : [api.version] },
      deployment: release === undefined ? null : { id, address, createdAt },
      previous: release?.previous ?? [],
      exitCode: signalExitCode(abortCause(signal)) ?? exitCodes[judgement.result],
      ...judgement,
      ...(smokeTest !== undefined && {
        smokeTest: {
          program: smokeTest.program,
          status: 'not-run',
          exitCode: null,
          ...smokeRun,
          calls: smokeCalls,
        },
      }),
    }
  }
  if (!('deployment' in found)) return finish(await withStaleRegistration(found, input, last, startedMs))
  const fromMs = clock.now() + (overlapMs ?? 0)
  const overlapEndMs = overlapMs === undefined ? -Infinity : fromMs
  const kept = { release: found, readable: last, minCalls, overlapEndMs, forMs, untilMs: fromMs + forMs }
  const watch = { ...input, source: withMemberReads(input.source, clock) }
  const result =
    smokeTest === undefined
      ? (await drive(watching(kept), watch)).last
      : await watchSmokeTest(smokeTest, kept, watch)
  return finish(await withStaleRegistration(result, input, last, kept.untilMs), found)
}
