import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  type Decide,
  done,
  everyRunReads,
  fullRequest,
  type TimedRead,
} from '@restate-preflight/engine/parts'
import type { VerifyProgress } from './find-release.ts'
import { judgeRelease, type ReleaseResult, verifyFacts } from './judge-release.ts'
import { isSuperseded, buildRelease, type ServiceRelease } from './release.ts'
import { serverTimeOf } from './rollout.ts'
import type { SmokeState } from './smoke-calls.ts'

/** What is kept from one read to the next. */
export interface Kept {
  readonly release: ServiceRelease
  readonly minCalls: number
  readonly overlapEndMs: number
  readonly forMs: number
  readonly untilMs: number
  readonly smoke?: SmokeState | undefined
  /** The last read that has shown the calls, or else the one that has found the release. */
  readonly readable: Snapshot
  readonly last?: ReleaseResult
}

/** What is kept after a read. */
export interface VerifyState extends Kept {
  readonly last: ReleaseResult
}

/** The source pauses for longer if its queries are slow. */
const restMs = 1_000

/** Reads the calls until the result is final, the time is up, or the smoke test can start. */
export const watching =
  (kept: Kept): Decide<VerifyState, VerifyProgress> =>
  ({ reads }, now) => {
    const read = reads.at(-1)
    // The pause after a smoke test lets its last one-way calls arrive.
    if (read === undefined)
      return {
        kind: 'read',
        request: requestOf(kept),
        atMs: kept.last === undefined ? undefined : now.nowMs + restMs,
      }
    if (kept.last !== undefined && read.isCutShort) return done({ ...kept, last: kept.last })
    const leftMs = kept.untilMs - now.nowMs
    const smoke = smokeAt(read, kept)
    const watch = {
      minCalls: kept.minCalls,
      aloneSeconds: aloneSecondsAt(read, kept),
      forSeconds: kept.forMs / 1_000,
      leftSeconds: leftMs / 1_000,
      smoke,
      wasSuperseded: isSuperseded(kept.release),
    }
    const judged = judgeRelease(read.snapshot, asOf(read.snapshot, kept.release), watch, kept.readable)
    const last = judged.rule === 'unread' && kept.last?.result === 'failed' ? kept.last : judged
    const next = { ...kept, smoke, last, readable: judged.error === null ? read.snapshot : kept.readable }
    const canStart = smoke?.startedAt !== kept.smoke?.startedAt
    const because =
      last.waitsFor ?? (mayLackCalls(last, kept) ? 'calls of the smoke test may have just ended' : null)
    if (because === null || now.isAborted || leftMs <= 0 || canStart) return done(next)
    return {
      kind: 'read',
      request: requestOf(next),
      atMs: now.nowMs + Math.min(restMs, leftMs),
      progress: { because, leftMs, hint: last.hint },
      handOver: watching(next),
    }
  }

/**
 * A call that ends between the queries for ended and for open calls is missing from that read. The calls of a smoke test only count as
 * complete if an earlier read after the command has seen no more of them.
 */
const mayLackCalls = ({ result, smokeCalls = 0 }: ReleaseResult, { smoke, last }: Kept): boolean =>
  smoke?.exitCode !== undefined &&
  result !== 'failed' &&
  (smoke.endedAt === undefined || smokeCalls < (last?.smokeCalls ?? 0))

const requestOf = ({
  release: { deployment, since = deployment.createdAt },
  smoke,
}: Kept): TimedRead['request'] => ({
  ...fullRequest([...everyRunReads, ...verifyFacts]),
  release: {
    since,
    services: deployment.services,
    splits: [smoke?.startedAt ?? [], smoke?.endedAt ?? []].flat(),
  },
})

/** Marks the first read after the overlap, and the first read after the command. */
const smokeAt = (
  { snapshot, startedMs }: TimedRead,
  { smoke, overlapEndMs, release }: Kept,
): SmokeState | undefined => {
  const outcomes = valueOf(snapshot, facts.outcomes)
  if (smoke === undefined || outcomes === undefined || startedMs <= overlapEndMs) return smoke
  // A server without any calls does not show its time.
  return smoke.exitCode === undefined
    ? { ...smoke, startedAt: smoke.startedAt ?? outcomes.now ?? release.deployment.createdAt }
    : { ...smoke, endedAt: smoke.endedAt ?? serverTimeOf(snapshot) }
}

/** A slow read makes calls seem older, which must not move those of the smoke test into the overlap. */
const aloneSecondsAt = ({ snapshot, startedMs }: TimedRead, { smoke, overlapEndMs }: Kept): number => {
  const smokeMs =
    smoke?.startedAt === undefined
      ? -Infinity
      : Date.parse(serverTimeOf(snapshot)) - Date.parse(smoke.startedAt)
  return Math.max(startedMs - overlapEndMs, smokeMs) / 1_000
}

/** Its neighbors can be registered and removed during the run. */
const asOf = (snapshot: Snapshot, release: ServiceRelease): ServiceRelease => {
  const { deployment, since } = release
  const all = valueOf(snapshot, facts.deployments) ?? []
  return all.some(({ id }) => id === deployment.id) ? buildRelease(all, deployment, since) : release
}
