import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { formatUtcMinute } from '@restate-preflight/core/host'
import type { JudgedCheck } from '../judge/judged-check.ts'
import { findingsOf } from './findings.ts'
import { findResultWaiver } from './waived-results.ts'
import type { Cover } from '../waive/cover.ts'
import { isJudgedOn } from '../waive/judged-on.ts'
import { describeOtherCluster, isForCluster, type ReadCluster } from '../waive/waiver-cluster.ts'
import { activeUse, isExpired, type WaiverUse } from '../waive/waiver-use.ts'
import { concernsCheck, covers, type Waiver, type WaiverSet } from '../waive/waiver.ts'

interface CheckedSnapshot {
  readonly snapshot: Snapshot
  readonly checks: readonly JudgedCheck[]
  /** The IDs of the waivers that accept a missing result. */
  readonly ofResults?: ReadonlySet<string>
}

/** The states of the waivers in a run. Uses the time of the snapshot. */
export const waiversInUse = (
  { waivers }: WaiverSet,
  { snapshot, checks, ofResults }: CheckedSnapshot,
): readonly WaiverUse[] => {
  const { cover } = findingsOf(checks, snapshot, holdingIn(waivers, snapshot))
  return waivers.map((waiver) => {
    const use = useOf(waiver, cover, checks, snapshot)
    const acceptsResult = ofResults?.has(waiver.id) === true && use.state !== 'outgrown'
    return acceptsResult ? activeUse(waiver, snapshot.endedAt) : use
  })
}

/** The waivers for this cluster that have not expired. */
export const holdingIn = (waivers: readonly Waiver[], snapshot: Snapshot): readonly Waiver[] =>
  waivers.filter(
    (waiver) => isForCluster(waiver, clusterOf(snapshot)) && !isExpired(waiver, snapshot.endedAt),
  )

const useOf = (
  waiver: Waiver,
  cover: Pick<Cover<never>, 'outgrown' | 'isMatched'>,
  judged: readonly JudgedCheck[],
  snapshot: Snapshot,
): WaiverUse => {
  const cluster = clusterOf(snapshot)
  if (!isForCluster(waiver, cluster)) {
    const mayBeMeant = waiver.isForSelectedCluster !== false && !isExpired(waiver, snapshot.endedAt)
    const because = describeOtherCluster(waiver, cluster.fingerprint)
    return {
      waiver,
      state: 'elsewhere',
      because,
      ...(mayBeMeant && matchesProblem(waiver, judged) && { wouldCover: true }),
    }
  }
  if (isExpired(waiver, snapshot.endedAt))
    return { waiver, state: 'expired', because: `expired at ${formatUtcMinute(waiver.expiresAt)}` }
  const [outgrown] = cover.outgrown(waiver)
  if (outgrown !== undefined) return { waiver, state: 'outgrown', because: outgrown }
  if (cover.isMatched(waiver)) return activeUse(waiver, snapshot.endedAt)
  const concerned = judged.filter(({ check }) => concernsCheck(waiver, check.id))
  const unjudged = concerned.find((check) => !isJudgedOn(check, waiver.targets, snapshot))
  if (concerned.length === 0)
    return { waiver, state: 'not-judged', because: `the check ${waiver.check} did not run` }
  return unjudged === undefined
    ? { waiver, state: 'unused', because: 'no finding matches it' }
    : { waiver, state: 'not-judged', because: `${unjudged.check.id} is unknown` }
}

const matchesProblem = (waiver: Waiver, judged: readonly JudgedCheck[]): boolean =>
  judged.some(
    (one) =>
      concernsCheck(waiver, one.check.id) &&
      one.judgements.some(({ outcome }) =>
        outcome.kind === 'finding'
          ? outcome.drafts.some(({ draft }) => covers(waiver, { ...draft, check: one.check.id }))
          : one.required && outcome.kind !== 'pass' && findResultWaiver(one, [waiver]) !== undefined,
      ),
  )

const clusterOf = (snapshot: Snapshot): ReadCluster => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  return {
    fingerprint: configuration?.clusterFingerprint ?? null,
    name: configuration?.clusterName ?? null,
    addresses: snapshot.addresses,
    adminUrl: snapshot.adminUrl,
    kubernetes: snapshot.kubernetes,
  }
}
