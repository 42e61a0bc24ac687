/**
 * The last segment of each log, with what its log servers have received of it.
 * @packageDocumentation
 */

import { derived, facts, nodeKey, type Snapshot, valueOf, writeQuorum } from '@restate-preflight/core'
import type { Ident, Log, LogletCopy } from '@restate-preflight/core/model'

/** A loglet that is not sealed, and whose sequencer is running. */
export interface OpenLoglet {
  readonly logId: number
  readonly segment: number
  readonly sequencer: number
  /** By node ID. Only the log servers that should receive every record, and whose state is known. */
  readonly copies: ReadonlyMap<number, Pick<LogletCopy, 'tail' | 'silentSeconds'>>
  /** The highest tail on any log server. */
  readonly tail: number
  /** The highest tail that any log server knows to be committed. */
  readonly committed: number
  /** Whether all log servers know that the last record is committed. The sequencer tells them after some seconds without appends. */
  readonly isAtRest: boolean
  /** Whether the nodes of the nodeset for which `has` is true are a write quorum. */
  readonly isQuorum: (has: (node: number) => boolean) => boolean
}

/** By log ID. Empty if the tails were not read. */
export const openLoglets = derived((snapshot: Snapshot): ReadonlyMap<number, OpenLoglet> => {
  const tails = valueOf(snapshot, facts.logletTails)
  const logs = valueOf(snapshot, facts.logs)
  const nodesConfiguration = valueOf(snapshot, facts.nodesConfiguration)
  if (tails === undefined || logs === undefined || nodesConfiguration === undefined) return new Map()
  const identOf = (node: number): Ident | undefined => valueOf(snapshot, facts.ident, nodeKey(node))
  const servers = new Set(
    nodesConfiguration.nodes
      .filter(({ id, storageState }) => storageState === 'read-write' && !tails.unanswered.includes(id))
      .map(({ id }) => id)
      .filter((id) => identOf(id)?.logServerStatus === 'ready'),
  )
  const byLog = Map.groupBy(tails.copies, ({ logId }) => logId)

  const openLoglet = ({ id: logId, chain }: Log): OpenLoglet | null => {
    const last = chain.at(-1)
    if (last?.loglet.kind !== 'replicated') return null
    const { sequencer, nodeset, replication } = last.loglet
    const listed = (byLog.get(logId) ?? []).filter(({ segment }) => segment === last.index)
    const tail = Math.max(0, ...listed.map((copy) => copy.tail))
    // Offsets start at 1. Without a record, the sequencer may not have opened the loglet.
    if (tail <= 1 || listed.some(({ isSealed }) => isSealed)) return null
    if (identOf(sequencer.id)?.nodeId?.generation !== sequencer.generation) return null
    const ageSeconds = (Date.parse(snapshot.takenAt) - Date.parse(last.createdAt ?? snapshot.takenAt)) / 1_000
    const copies = nodeset
      .filter((node) => servers.has(node))
      .flatMap((node) => {
        const copy =
          listed.find((each) => each.node === node) ??
          unlistedCopy(Math.min(ageSeconds, identOf(node)?.ageSeconds ?? 0))
        return copy === null ? [] : [[node, copy] as const]
      })
    return {
      logId,
      segment: last.index,
      sequencer: sequencer.id,
      copies: new Map(copies),
      tail,
      committed: Math.max(...listed.map(({ globalTail }) => globalTail)),
      isAtRest: listed.every(({ globalTail }) => globalTail >= tail),
      isQuorum: (has) => writeQuorum({ nodesConfiguration, nodeset, replication, ready: { has } }).reached,
    }
  }
  return new Map(logs.logs.flatMap((log) => openLoglet(log) ?? []).map((loglet) => [loglet.logId, loglet]))
})

/** An idle sequencer contacts its log servers every 15 to 23 seconds, and waits some seconds for those that do not answer. */
export const maxSilentSeconds = 45

/** A log server that does not list a loglet has had no request for it, which is normal shortly after the start of either. */
const unlistedCopy = (silentSeconds: number): Pick<LogletCopy, 'tail' | 'silentSeconds'> | null =>
  silentSeconds < maxSilentSeconds ? null : { tail: 0, silentSeconds }
