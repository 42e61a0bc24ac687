import { errorRecord, facts, type Lifecycle, nodeKey, type Snapshot, valuesOf } from '@restate-preflight/core'
import { leaderPositions, lifecycleOf, overdueViews, stoppedPartitions } from '@restate-preflight/core/host'
import { confirmFindings, failsGate, type Confirmed, type ConfirmInput } from './confirm/confirm.ts'
import type { ConfirmedOutcome, JudgedCheck } from './report/judged-check.ts'
import { settle, type Settled, type SettleInput } from './settle/settle.ts'

export type ObserveInput = SettleInput & Pick<ConfirmInput, 'mode' | 'onWait'>

/** The snapshot that is checked, and its findings after the re-checks. */
export type Observed = Settled & Confirmed

/** How often the last round is repeated at most if something new stops working in each of them. */
const maxLateRounds = 4

/**
 * Waits until the cluster has settled, runs the checks, and re-checks their findings. If the cluster changed during the re-checks, a
 * passing result is outdated, so it starts again. It does so while there is time left to settle. After that, it only does so if something
 * new has stopped working, so that no later snapshot contradicts a pass. If it cannot start again, the checks that passed are unknown.
 */
export const observe = async (input: ObserveInput): Promise<Observed> => {
  const startMs = input.clock.now()
  const untilMs = startMs + input.settleMs
  const before: Snapshot[] = []
  let lateRounds = 0
  let wasBehind = false
  for (;;) {
    if (before.length > 0 && input.clock.now() >= untilMs) lateRounds++
    const settled = await settle({ ...input, settleMs: Math.max(untilMs - input.clock.now(), 0) })
    const spent = [...before, ...settled.earlier]
    const confirmed = await confirmFindings({
      ...input,
      first: settled.snapshot,
      sightings: settled.sightings,
      judged: settled.judged,
    })
    const observed = { ...settled, ...confirmed, earlier: spent }
    const last = confirmed.rereads.at(-1)
    if (last === undefined || input.signal.aborted || failsGate(confirmed.checks, input)) return observed
    const [known, now] = [troublesIn(settled.snapshot), troublesIn(last)]
    const isWorse = !now.isSubsetOf(known)
    if (!input.source.live || lateRounds === maxLateRounds)
      return isWorse ? { ...observed, checks: observed.checks.map(withoutPasses) } : observed
    // The next round shows whether the leader has stopped. In a large cluster, some leader is always behind.
    const isBehind: boolean = !wasBehind && isFallingBehind(settled.snapshot, last)
    // An overdue view can indicate a broken connection. The next round waits until it is refreshed.
    const isOverdue = input.clock.now() < untilMs && overdueViews(last, startMs).length > 0
    const hasChanged = isBehind || isOverdue || known.difference(now).size > 0
    if (!isWorse && (lateRounds > 0 || !hasChanged)) return observed
    wasBehind ||= isBehind
    before.push(...settled.earlier, settled.snapshot, ...confirmed.rereads)
  }
}

/** Turns outdated passes into unknown outcomes. Findings that count are kept. */
const withoutPasses = (judged: JudgedCheck): JudgedCheck => ({
  ...judged,
  judgements: judged.judgements.map(({ target, outcome }) => ({
    target,
    outcome: isPass(outcome) ? { kind: 'unknown', error: errorRecord('RP6008') } : outcome,
  })),
})

const isPass = (outcome: ConfirmedOutcome): boolean =>
  outcome.kind === 'finding'
    ? outcome.drafts.every(({ confirmation }) => confirmation === 'transient')
    : outcome.kind === 'pass'

/** What does not work: the cluster, nodes, connections between nodes, and partitions without a leader that answers. */
const troublesIn = (snapshot: Snapshot): ReadonlySet<string> => {
  const lifecycle = lifecycleOf(snapshot)
  // Only the epochs of partitions show that replicas are moving, and not every re-check reads them.
  const isUp = lifecycle.state === 'serving' || lifecycle.state === 'reconfiguring'
  return new Set([
    ...(isUp ? [] : [lifecycle.state]),
    ...[...lifecycle.nodes].flatMap(([key, { state }]) => (state === 'serving' ? [] : [`${key} ${state}`])),
    ...brokenConnections(snapshot, lifecycle),
    ...stoppedPartitions(snapshot, lifecycle).map(({ partition }) => `partition ${partition}`),
  ])
}

/** The nodes that are serving, but that an admin node sees as dead. */
const brokenConnections = (snapshot: Snapshot, lifecycle: Lifecycle): readonly string[] =>
  [...valuesOf(snapshot, facts.clusterState)].flatMap(([admin, { nodes }]) =>
    nodes
      .filter(({ id, state }) => state === 'dead' && lifecycle.nodes.get(nodeKey(id))?.state === 'serving')
      .map(({ id }) => `${admin} cannot reach ${nodeKey(id)}`),
  )

/**
 * Whether a leader has more records to apply than it has applied since the first snapshot. A busy leader catches up faster, so this one may
 * have stopped.
 */
const isFallingBehind = (first: Snapshot, last: Snapshot): boolean => {
  const before = leaderPositions(first)
  return [...leaderPositions(last)].some(
    ([partition, { applied, backlog }]) =>
      backlog > 0n && backlog > BigInt(applied) - BigInt(before.get(partition)?.applied ?? 0),
  )
}
