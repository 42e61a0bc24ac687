import {
  type Check,
  type ErrorRecord,
  type FactDefinition,
  type FindingDraft,
  type Lifecycle,
  nodeNames,
  type Snapshot,
} from '@restate-preflight/core'
import { type FailOn, lifecycleOf, overdueViews } from '@restate-preflight/core/host'
import type { Clock } from '../clock.ts'
import { judgeSnapshot, type JudgedPlan } from '../judge/judge.ts'
import type { PlannedCheck } from '../select/plan.ts'
import { failsInAnyCase, noSightings, silentNodes, sightingsAfter, type Sightings } from './sightings.ts'
import { severityOf } from '../report/judged-check.ts'
import type { SnapshotSource } from '../source.ts'

export interface SettleInput {
  readonly source: SnapshotSource
  /** The facts to read. Expensive facts are read again only after the cluster has settled. */
  readonly needs: readonly FactDefinition<unknown>[]
  /** The checks to run, which can depend on the snapshot. */
  readonly checksFor: (snapshot: Snapshot) => readonly PlannedCheck[]
  /** Maximum time to wait, in milliseconds; 0 uses the first snapshot. */
  readonly settleMs: number
  readonly failOn: FailOn
  readonly mayBeExcused: (check: Check, draft: FindingDraft) => boolean
  readonly signal: AbortSignal
  readonly clock: Clock
  readonly onPause?: ((snapshot: Snapshot) => void) | undefined
  readonly onSettling?: ((awaited: readonly string[], remainingMs: number) => void) | undefined
}

/** A snapshot with its check results, and the age of its findings. */
export interface Settled {
  readonly snapshot: Snapshot
  readonly lifecycle: Lifecycle
  readonly judged: readonly JudgedPlan[]
  readonly sightings: Sightings
  /** Previous snapshots, for the cost of the run. */
  readonly earlier: readonly Snapshot[]
}

const pauseMs = 1_000

/**
 * Reads the cluster until it has settled: no node is starting, and all partitions have leaders. Ends early if the gate fails in any
 * case, and at the latest after `settleMs`.
 */
export const settle = async (input: SettleInput): Promise<Settled> => {
  const { source, needs, settleMs, signal, clock } = input
  const startMs = clock.now()
  const untilMs = startMs + settleMs
  const all = new Set(needs.map(({ id }) => id))
  const cheap = new Set(needs.flatMap(({ id, costly }) => (costly === true ? [] : [id])))
  const earlier: Snapshot[] = []
  const collect = (ids: ReadonlySet<string>, silent: ReadonlySet<string>) =>
    source.collect({ needs: ids, silent, signal })

  let settled = judged(await collect(all, new Set()), noSightings, input)
  for (;;) {
    const remainingMs = untilMs - clock.now()
    const awaited = awaitedIn(settled, startMs)
    if (!source.live || signal.aborted || remainingMs <= 0 || awaited.length === 0) break
    if (failsInAnyCase(settled, input)) break
    input.onPause?.(settled.snapshot)
    input.onSettling?.(awaited, remainingMs)
    await clock.sleep(Math.min(pauseMs, remainingMs), signal)
    if (signal.aborted) break
    earlier.push(settled.snapshot)
    const snapshot = await collect(cheap, silentNodes(settled.snapshot, 0))
    settled = judged(snapshot, settled.sightings, input)
  }
  const silent = silentNodes(settled.snapshot, 0)
  // They have not been asked again, but may answer now.
  const isOpen = silent.size > 0 && !failsInAnyCase(settled, input)
  if (earlier.length > 0 && (cheap.size < all.size || isOpen) && !signal.aborted) {
    earlier.push(settled.snapshot)
    settled = judged(await collect(all, isOpen ? new Set() : silent), settled.sightings, input)
  }
  return { ...settled, earlier }
}

const judged = (
  snapshot: Snapshot,
  before: Sightings,
  { checksFor }: SettleInput,
): Omit<Settled, 'earlier'> => {
  const lifecycle = lifecycleOf(snapshot)
  const judgements = judgeSnapshot(checksFor(snapshot), snapshot, lifecycle)
  const sightings = sightingsAfter(before, judgements, snapshot)
  return { snapshot, lifecycle, judged: judgements, sightings }
}

/**
 * What a run waits for: starting nodes, missing leaders, checks that cannot pass or run until then, and admin nodes that may be about to
 * notice a broken connection.
 */
const awaitedIn = (
  { snapshot, lifecycle, judged: checks }: Omit<Settled, 'earlier'>,
  startMs: number,
): readonly string[] => {
  const late = overdueViews(snapshot, startMs).map(
    (key) => `${nodeNames(snapshot.nodes)(key)} to refresh its view of the nodes`,
  )
  if (!lifecycle.settling) return late
  const pending = checks.filter(isPending).map(({ planned }) => `${planned.check.id} to pass`)
  return [
    ...new Set([
      ...lifecycle.transitions,
      ...(pending.length > 0 ? lifecycle.waitsFor : []),
      ...pending,
      ...late,
    ]),
  ]
}

const isPending = ({ planned, judgements }: JudgedPlan): boolean =>
  judgements.some(({ outcome }) =>
    outcome.kind === 'finding'
      ? planned.check.transitional === true &&
        outcome.drafts.some((draft) => severityOf(planned, draft) !== 'info')
      : outcome.kind === 'unknown' && planned.required && isTemporary(outcome.error),
  )

/** Whether a node answered that it is not ready yet. If a node does not answer at all, waiting does not help. */
const isTemporary = ({ code }: ErrorRecord): boolean => code.startsWith('RP4')
