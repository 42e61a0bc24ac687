import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { abortCause } from '../abort-cause.ts'
import { fullRequest } from '../run/decide/requests.ts'
import { type Decide, done } from '../drive/decide.ts'
import { drive, type DriveInput } from '../drive/drive.ts'
import { reportSchemaVersion } from '../report/report.ts'
import { exitCodes, signalExitCode } from '../report/verdict.ts'
import { everyRunReads } from '../source.ts'
import { findingRelease, type ReleaseQuestion, type VerifyProgress } from './find-release.ts'
import { judgeRelease, type ReleaseResult, verifyFacts } from './judge-release.ts'
import { releaseOf, type ServiceRelease } from './release.ts'
import type { VerifyReport } from './verify-report.ts'

export interface VerifyInput extends DriveInput<VerifyProgress>, ReleaseQuestion {
  readonly tool: VerifyReport['tool']
  /** For how long old code may still answer after the release was found. `forMs` comes on top. Default: no call is from old code. */
  readonly overlapMs?: number | undefined
  readonly forMs: number
  readonly minCalls: number
}

/**
 * Watches the calls of a deployment until it is clear whether it does as well as the one before.
 * @throws PreflightError RP1052 if the deployment is not registered.
 */
export const verify = async (input: VerifyInput): Promise<VerifyReport> => {
  const { tool, signal, clock, forMs, minCalls, since, overlapMs } = input
  const startedMs = clock.now()
  const { first, initial, found } = await drive(findingRelease(input, startedMs), input)
  const finish = ({ waitsFor: _, ...judgement }: ReleaseResult, release?: ServiceRelease): VerifyReport => {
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
    }
  }
  if (!('deployment' in found)) return finish(found)
  const fromMs = clock.now() + (overlapMs ?? 0)
  const overlapEndMs = overlapMs === undefined ? -Infinity : fromMs
  return finish(
    await drive(watching({ release: found, minCalls, overlapEndMs, untilMs: fromMs + forMs }), input),
    found,
  )
}

/** Its neighbors can be registered and removed during the run. */
const asOf = (snapshot: Snapshot, release: ServiceRelease): ServiceRelease => {
  const { deployment, since } = release
  const all = valueOf(snapshot, facts.deployments) ?? []
  return all.some(({ id }) => id === deployment.id) ? releaseOf(all, deployment, since) : release
}

/** What is kept from one read to the next. */
interface Kept {
  readonly release: ServiceRelease
  readonly minCalls: number
  readonly overlapEndMs: number
  readonly untilMs: number
  readonly last?: ReleaseResult
}

/** The source pauses for longer if its queries are slow. */
const restMs = 1_000

const watching =
  (kept: Kept): Decide<ReleaseResult, VerifyProgress> =>
  ({ reads }, now) => {
    const { deployment, since = deployment.createdAt } = kept.release
    const request = {
      ...fullRequest([...everyRunReads, ...verifyFacts]),
      release: { since, services: deployment.services },
    }
    const read = reads.at(-1)
    if (read === undefined) return { kind: 'read', request }
    if (kept.last !== undefined && read.isCutShort) return done(kept.last)
    const last = judgeRelease(
      read.snapshot,
      asOf(read.snapshot, kept.release),
      kept.minCalls,
      (read.startedMs - kept.overlapEndMs) / 1_000,
    )
    const leftMs = kept.untilMs - now.nowMs
    if (last.waitsFor === null || now.isAborted || leftMs <= 0) return done(last)
    return {
      kind: 'read',
      request,
      atMs: now.nowMs + Math.min(restMs, leftMs),
      progress: { because: last.waitsFor, leftMs },
      handOver: watching({ ...kept, last }),
    }
  }
