import { factOf, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import type { DeploymentCallsRequest } from '@restate-preflight/core/host'
import { abortCause } from '../abort-cause.ts'
import { fullRequest } from '../run/decide/requests.ts'
import { type Decide, done } from '../drive/decide.ts'
import { drive, type DriveInput } from '../drive/drive.ts'
import { reportSchemaVersion } from '../report/report.ts'
import { exitCodes, signalExitCode } from '../report/verdict.ts'
import { everyRunReads, type SnapshotSource } from '../source.ts'
import { judgeRelease, type ReleaseResult, unreadResult, verifyFacts } from './judge-release.ts'
import { releaseIn, requestFor, type ServiceRelease } from './release.ts'
import type { VerifyReport } from './verify-report.ts'

export interface VerifyInput extends DriveInput<VerifyProgress> {
  readonly tool: VerifyReport['tool']
  /** An ID, the beginning of one, or an address without secrets; null for the newest deployment. */
  readonly deployment: string | null
  readonly forMs: number
  readonly minCalls: number
  /** Adds the fact `deploymentCalls` to a snapshot. */
  readonly withCalls: (
    snapshot: Snapshot,
    request: DeploymentCallsRequest,
    signal: AbortSignal,
  ) => Promise<Snapshot>
}

/** Why the run goes on, as a clause after "because", and the milliseconds that are left. */
export interface VerifyProgress {
  readonly because: string
  readonly leftMs: number
}

/**
 * Watches the calls of a deployment until it is clear whether it does as well as the one before.
 * @throws PreflightError RP1052 if the deployment is not registered.
 */
export const verify = async (input: VerifyInput): Promise<VerifyReport> => {
  const { tool, source, signal, clock, forMs, minCalls } = input
  const startedMs = clock.now()
  const first = await source.collect({
    ...fullRequest([...everyRunReads, facts.adminApi, facts.deployments]),
    signal,
  })
  const registry = factOf(first, facts.deployments)
  const finish = ({ waitsFor: _, ...judgement }: ReleaseResult, release?: ServiceRelease): VerifyReport => {
    const api = valueOf(first, facts.adminApi)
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
      },
      cluster: { versions: api === undefined ? [] : [api.version] },
      deployment: release === undefined ? null : { id, address, createdAt },
      previous: release?.previous ?? [],
      exitCode: signalExitCode(abortCause(signal)) ?? exitCodes[judgement.result],
      ...judgement,
    }
  }
  if (registry.status === 'unavailable') return finish(unreadResult('the deployments', registry.error))
  const release = releaseIn(registry.value, input.deployment)
  const watched: SnapshotSource = {
    live: true,
    collect: async (request) => {
      const snapshot = await source.collect(request)
      return input.withCalls(
        snapshot,
        requestFor(asOf(snapshot, release), valueOf(snapshot, facts.invocations)?.open ?? []),
        request.signal,
      )
    },
  }
  const decide = watching({ release, minCalls, untilMs: startedMs + forMs })
  return finish(await drive(decide, { ...input, source: watched }), release)
}

/** Its neighbors can be registered and removed during the run. */
const asOf = (snapshot: Snapshot, release: ServiceRelease): ServiceRelease => {
  const { id, createdAt } = release.deployment
  const all = valueOf(snapshot, facts.deployments) ?? []
  return all.some((one) => one.id === id && one.createdAt === createdAt) ? releaseIn(all, id) : release
}

/** What is kept from one read to the next. */
interface Kept {
  readonly release: ServiceRelease
  readonly minCalls: number
  readonly untilMs: number
  readonly last?: ReleaseResult
}

const request = fullRequest([...everyRunReads, ...verifyFacts])

/** Counting calls is expensive for the server, so the run pauses for a multiple of the time that a read took. */
const restFactor = 2
const minRestMs = 1_000

const watching =
  (kept: Kept): Decide<ReleaseResult, VerifyProgress> =>
  ({ reads }, now) => {
    const read = reads.at(-1)
    if (read === undefined) return { kind: 'read', request }
    if (kept.last !== undefined && read.isCutShort) return done(kept.last)
    const last = judgeRelease(read.snapshot, asOf(read.snapshot, kept.release), kept.minCalls)
    const leftMs = kept.untilMs - now.nowMs
    if (last.waitsFor === null || now.isAborted || leftMs <= 0) return done(last)
    const restMs = Math.max(minRestMs, (read.endedMs - read.startedMs) * restFactor)
    return {
      kind: 'read',
      request,
      atMs: now.nowMs + Math.min(restMs, leftMs),
      progress: { because: last.waitsFor, leftMs },
      handOver: watching({ ...kept, last }),
    }
  }
