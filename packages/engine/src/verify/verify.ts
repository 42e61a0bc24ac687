import { factOf, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { abortCause } from '../abort-cause.ts'
import { fullRequest } from '../run/decide/requests.ts'
import { type Decide, done } from '../drive/decide.ts'
import { drive, type DriveInput } from '../drive/drive.ts'
import { reportSchemaVersion } from '../report/report.ts'
import { exitCodes, signalExitCode } from '../report/verdict.ts'
import { everyRunReads } from '../source.ts'
import { judgeRelease, type ReleaseResult, unreadResult, verifyFacts } from './judge-release.ts'
import { releaseIn, type ServiceRelease } from './release.ts'
import type { VerifyReport } from './verify-report.ts'

export interface VerifyInput extends DriveInput<VerifyProgress> {
  readonly tool: VerifyReport['tool']
  /** An ID, the beginning of one, or an address without secrets; null for the newest deployment. */
  readonly deployment: string | null
  readonly forMs: number
  readonly minCalls: number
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
    calls: 'none',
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
  const decide = watching({ release, minCalls, untilMs: startedMs + forMs })
  return finish(await drive(decide, input), release)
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

/** The source pauses for longer if its queries are slow. */
const restMs = 1_000

const watching =
  (kept: Kept): Decide<ReleaseResult, VerifyProgress> =>
  ({ reads }, now) => {
    const { createdAt: since, services } = kept.release.deployment
    const request = {
      ...fullRequest([...everyRunReads, ...verifyFacts]),
      release: { since, services },
    }
    const read = reads.at(-1)
    if (read === undefined) return { kind: 'read', request }
    if (kept.last !== undefined && read.isCutShort) return done(kept.last)
    const last = judgeRelease(read.snapshot, asOf(read.snapshot, kept.release), kept.minCalls)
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
