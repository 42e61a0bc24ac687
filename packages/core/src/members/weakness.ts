import { facts } from '../facts/facts.ts'
import type { Instant, Member, Slowness } from '../model/index.ts'
import { factOf, type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { elapsed } from '../words/quantities.ts'
import { repeatedElections, type TermReading } from './elections.ts'
import { type Members, membersOf } from './members.ts'
import type { Fact } from '../facts/fact.ts'

/** The members in a snapshot; none if their figures were not read. */
export const readStoreMembers = (snapshot: Snapshot): Members =>
  membersOf(valueOf(snapshot, facts.memberReads) ?? [])

/** What a snapshot shows about elections. */
export const termReadingOf = (snapshot: Snapshot): TermReading => ({
  at: readAtOf(factOf(snapshot, facts.nodesConfiguration)),
  servers: valuesOf(snapshot, facts.metadataServer),
  configuration: valueOf(snapshot, facts.nodesConfiguration),
  earlier: valueOf(snapshot, facts.earlierSnapshot),
})

/** In a report, the times of a snapshot are those of the whole run. */
const readAtOf = (fact: Fact<unknown>): Instant => (fact.status === 'collected' ? fact.readAt : fact.gaveUpAt)

/** What weakens the metadata store, as a clause: `the disk of n1 (N1) is slow`. Null if nothing was seen to. */
export const describeStoreWeakness = (snapshot: Snapshot): string | null => {
  const { members, allSlow } = readStoreMembers(snapshot)
  const weak = members.find(({ state }) => state === 'stuck') ?? members.find(({ state }) => state === 'weak')
  if (weak !== undefined) return describeWeakMember(weak, nodeNames(snapshot.nodes)(weak.node))
  // A large value slows the reads of all nodes just as their network would.
  if (allSlow?.cause === 'network') return 'reads are slow on every node'
  if (allSlow !== null) return `the ${allSlow.cause} of every node is slow`
  const elections = repeatedElections(termReadingOf(snapshot))
  return (
    elections && `there were ${elections.count} metadata elections in ${elapsed(elections.seconds * 1_000)}`
  )
}

const describeWeakMember = ({ slowness }: Member, name: string): string =>
  slowness === null
    ? `the metadata server of ${name} is stuck`
    : `the ${slowness.cause} of ${name} ${slowness.stalls === undefined ? 'is slow' : 'has stalled'}`

/** A mean time: `0.8 ms`, `710 ms`. */
export const meanText = (ms: number): string => `${ms < 10 ? Number(ms.toPrecision(2)) : Math.round(ms)} ms`

/** `710 ms (others: 5 ms)`. */
export const slownessText = ({ ms, othersMs, stalls }: Slowness): string =>
  `${stalls === undefined ? '' : 'up to '}${meanText(ms)}${othersMs === null ? '' : ` (others: ${meanText(othersMs)})`}`
