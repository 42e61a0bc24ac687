/**
 * Recognizes processes by their start time, because a restored backup repeats generations and versions.
 * @packageDocumentation
 */

import { errorKind, isDown } from '../facts/silence.ts'
import { derived } from '../facts/derived.ts'
import type { ServerProcess, Witnesses } from '../facts/earlier-run-facts.ts'
import { facts } from '../facts/facts.ts'
import type { GenerationalNodeId } from '../model/index.ts'
import { factOf, nodeKey, type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'

/** Ages are whole seconds, and a reply takes time. */
const toleranceMs = 5_000
/** A clock without NTP gains or loses up to about this share of the time. */
const drift = 0.0001

/** The processes that run in a snapshot. */
export const witnessesOf = (snapshot: Snapshot): Witnesses => ({
  seenAt: snapshot.takenAt,
  processes: [...findProcesses(snapshot).values()],
  started: 'none',
})

/** The processes that may be older than the damage in a snapshot. A node that hangs counts with its registered generation. */
export const listPossibleWitnesses = (snapshot: Snapshot): Witnesses => {
  const witnesses = witnessesOf(snapshot)
  const processes = [...witnesses.processes]
  const startedMs = Date.parse(snapshot.takenAt)
  for (const { id, address, currentGeneration } of valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []) {
    const node = nodeKey(id)
    if (findProcesses(snapshot).has(node) || !mayHaveProcess(node, snapshot)) continue
    const { generation } = currentGeneration
    processes.push({ node, generation, address, ageSeconds: 0, startedMs, aheadMs: null })
  }
  return { ...witnesses, processes }
}

/** The same witnesses, with the nodes that have started up to a later snapshot. */
export const witnessesAt = (witnesses: Witnesses, snapshot: Snapshot): Witnesses => ({
  ...witnesses,
  started: whichHaveStarted(witnesses, snapshot),
})

const whichHaveStarted = ({ processes, areAssumed }: Witnesses, snapshot: Snapshot): Witnesses['started'] => {
  const registered = valueOf(snapshot, facts.nodesConfiguration)?.nodes.map(({ id }) => nodeKey(id))
  if (registered === undefined || processes.length === 0) return 'unclear'
  const running = findProcesses(snapshot)
  const fates = processes.map((before): Fate => {
    const now = running.get(before.node)
    if (now !== undefined) return compareProcesses(before, now)
    if (!registered.includes(before.node)) return 'ended'
    return mayHaveProcess(before.node, snapshot) ? 'unclear' : 'down'
  })
  if (fates.every((fate) => fate === 'ended' || fate === 'down')) return 'all'
  if (areAssumed === true || fates.includes('unclear') || fates.includes('down')) return 'unclear'
  const hasNewcomer = running.size > processes.length
  return fates.includes('ended') || hasNewcomer ? 'some' : 'none'
}

type Fate = 'runs' | 'ended' | 'down' | 'unclear'

/** For a node that no admin node sees as alive. If it hangs, it still has its memory. */
const mayHaveProcess = (node: string, snapshot: Snapshot): boolean => {
  const ident = factOf(snapshot, facts.ident, node)
  if (!isDown(ident) || valuesOf(snapshot, facts.clusterState).size === 0) return true
  return ident.status === 'unavailable' && errorKind(ident.error) === 'hung'
}

/** The age comes from a monotonic clock. A start time also needs a wall clock, which can differ between runs, so it is tried with two. */
const compareProcesses = (before: ServerProcess, now: ServerProcess): Fate => {
  const hasMoved = before.address !== null && now.address !== null && before.address !== now.address
  if (before.generation !== now.generation) return 'ended'
  const shiftsMs = [now.startedMs - before.startedMs]
  if (before.aheadMs !== null && now.aheadMs !== null)
    shiftsMs.push(now.startedMs + now.aheadMs - before.startedMs - before.aheadMs)
  const agedMs = 1_000 * (now.ageSeconds - before.ageSeconds)
  const startedAfterRead = (shiftMs: number): boolean => shiftMs > 1_000 * before.ageSeconds
  const isSameStart = (shiftMs: number): boolean =>
    Math.abs(shiftMs) <= toleranceMs + drift * agedMs && !startedAfterRead(shiftMs)
  // Another address with the same start is an edited address, or a copy of the node.
  if (shiftsMs.some(isSameStart)) return hasMoved ? 'unclear' : 'runs'
  if (hasMoved || agedMs < -toleranceMs || shiftsMs.every(startedAfterRead)) return 'ended'
  return 'unclear'
}

/** A node's own answer counts. The admin nodes speak for the nodes that this machine cannot reach. */
const findProcesses = derived((snapshot: Snapshot): ReadonlyMap<string, ServerProcess> => {
  const registered = valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []
  const processes = new Map<string, ServerProcess>()
  const note = ({ id, generation }: GenerationalNodeId, ageSeconds: number, readMs: number): void => {
    const node = nodeKey(id)
    processes.getOrInsertComputed(node, () => ({
      node,
      generation,
      address: registered.find((one) => one.id === id)?.address ?? null,
      ageSeconds,
      startedMs: readMs - 1_000 * ageSeconds,
      aheadMs: readClock(snapshot, node),
    }))
  }
  for (const { key } of snapshot.nodes) {
    const ident = factOf(snapshot, facts.ident, key)
    if (ident.status === 'collected' && ident.value.nodeId !== null)
      note(ident.value.nodeId, ident.value.ageSeconds, Date.parse(ident.readAt))
  }
  for (const { key } of snapshot.nodes) {
    const view = factOf(snapshot, facts.clusterState, key)
    if (view.status !== 'collected' || view.value.refreshedAgoMs === null) continue
    const refreshedMs = Date.parse(view.readAt) - view.value.refreshedAgoMs
    for (const node of view.value.nodes)
      if (node.state === 'alive') note(node.nodeId, node.uptimeSeconds, refreshedMs)
  }
  return processes
})

const readClock = (snapshot: Snapshot, node: string): number | null => {
  const clock = valueOf(snapshot, facts.clock, node)
  if (clock === undefined || clock.maxAheadMs - clock.minAheadMs > toleranceMs) return null
  return (clock.minAheadMs + clock.maxAheadMs) / 2
}
