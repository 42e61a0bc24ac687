import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { membersOf } from '@restate-preflight/core/helpers'
import {
  needsReadOfUploads,
  collectedAt,
  lifecycleOf,
  memberReadOf,
  ofCluster,
  withFacts,
} from '@restate-preflight/core/host'
import type { Member, MemberRead } from '@restate-preflight/core/model'
import type { Clock } from '../clock.ts'
import { silentNodes } from './sightings.ts'
import type { CollectRequest, SnapshotSource } from '../source.ts'

const counters = [facts.metrics.id, facts.metadataServer.id]
const pauseMs = 2_000
/** One pause gives the figures. The others confirm a suspicion, and outlast the time after which a member is stuck. */
const maxPauses = 4
/** One hiccup must not show in two intervals. */
const minIntervalMs = 1_000
const maxReads = 8
const maxAgeMs = 5 * 60_000

/** What an earlier question has found out about a member. */
export type KnownMember = Pick<Member, 'node' | 'slowness'>

interface MemberOptions {
  /** Whether the series begins with that of the previous run. */
  readonly continues?: boolean | undefined
  /** Whether to wait for the next attempt after a failed upload of a snapshot. The counter of failures never falls. */
  readonly watchesUploads?: boolean | undefined
  readonly weakMembers?: readonly KnownMember[] | undefined
  /** Whether the first snapshot is enough without a measurement. Later ones are always measured. */
  readonly isDecided?: ((snapshot: Snapshot) => boolean) | undefined
}

/**
 * A source whose snapshots have `facts.memberReads` if it is asked for, or if calls are late, which a weak node can explain. All reads of
 * the source add to one series, so only the first one has to wait.
 */
export const withMemberReads = (
  source: SnapshotSource,
  clock: Clock,
  { continues, watchesUploads = false, weakMembers = [], isDecided }: MemberOptions = {},
): SnapshotSource => {
  if (!source.live) return source
  let reads: readonly MemberRead[] = []
  let pauses = 0

  const addRead = (snapshot: Snapshot): void => {
    reads = continued(
      reads,
      { ...memberReadOf(snapshot), ...(continues && { isFrequent: true }) },
      weakMembers,
    )
  }

  const readCounters = async (snapshot: Snapshot, { signal }: CollectRequest): Promise<Snapshot> => {
    const silent = silentNodes(snapshot)
    const further = await source.collect({ needs: new Set(counters), calls: 'none', silent, signal })
    if (!signal.aborted) addRead(further)
    return withFacts(snapshot, {}, { ...further.cost, endedAt: snapshot.endedAt })
  }

  const collect = async (request: CollectRequest): Promise<Snapshot> => {
    const isAsked = request.needs.has(facts.memberReads.id)
    const [isFirst, pausesBefore] = [reads.length === 0, pauses]
    let snapshot = await source.collect(
      isAsked ? { ...request, needs: request.needs.union(new Set(counters)) } : request,
    )
    if (!isAsked && !hasLateCalls(snapshot)) return snapshot
    if (isFirst && continues)
      reads = valueOf({ ...snapshot, facts: snapshot.previous ?? {} }, facts.memberReads) ?? []
    if (isAsked) addRead(snapshot)
    else snapshot = await readCounters(snapshot, request)
    const isNeeded = !isFirst || isDecided?.(snapshot) !== true
    while (
      isNeeded &&
      pauses < maxPauses &&
      (membersOf(reads).needsRead || (watchesUploads && needsReadOfUploads(reads))) &&
      isStoreRead(snapshot) &&
      !request.signal.aborted
    ) {
      pauses += 1
      await clock.sleep(pauseMs, request.signal)
      snapshot = await readCounters(snapshot, request)
    }
    // A later read can allow a node to stop, so its facts must not be from before a pause.
    if (isAsked && !isFirst && pauses > pausesBefore && !request.signal.aborted) return collect(request)
    return withFacts(snapshot, ofCluster(facts.memberReads, collectedAt(reads, snapshot.endedAt)))
  }
  return { live: true, collect }
}

/** Earlier reads can be from another machine, whose clock is ahead. */
const continued = (
  reads: readonly MemberRead[],
  read: MemberRead,
  known: readonly KnownMember[],
): readonly MemberRead[] => {
  const agoMs = ({ endedAt }: MemberRead): number => Date.parse(read.takenAt) - Date.parse(endedAt)
  const recent = reads.filter((one) => agoMs(one) >= 0 && agoMs(one) <= maxAgeMs)
  if (recent.some((one) => agoMs(one) < minIntervalMs)) return recent
  const before = reads.length === 0 ? known : membersOf(reads).members
  const nodes = read.nodes.map((own) => {
    const weakBefore = before.find(({ node }) => node === own.node)?.slowness
    return weakBefore == null ? own : { ...own, weakBefore }
  })
  return [...recent, { ...read, nodes }].slice(-maxReads)
}

/** Without the store, each further read would wait for its timeout. */
const isStoreRead = (snapshot: Snapshot): boolean =>
  snapshot.nodes.some(({ key }) => valueOf(snapshot, facts.linearizableRead, key) !== undefined)

const hasLateCalls = (snapshot: Snapshot): boolean =>
  (valueOf(snapshot, facts.outcomes)?.groups?.length ?? 0) > 0 &&
  isStoreRead(snapshot) &&
  lifecycleOf(snapshot).outages.some(({ because }) => because === 'unmoved')
