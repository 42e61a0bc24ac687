/**
 * Derives which log servers receive nothing from a sequencer. Probes do not touch the log, so the only evidence is what the log servers
 * report. In one snapshot, a server that is cut off and one that is about to receive a record both lack that record.
 * @packageDocumentation
 */

import { type Fact, facts, nodeKey, type Snapshot, valueOf } from '@restate-preflight/core'
import { type BrokenLogLinks, collectedAt, factOf, isDown } from '@restate-preflight/core/host'
import { askForRecheck, type OtherSnapshot } from '../confirm/undecided.ts'
import { maxSilentSeconds, type OpenLoglet, openLoglets } from './open-loglets.ts'

/** Derives `facts.brokenLogLinks`. It is undecided while a link may still be either broken or busy, unless a log is already stalled. */
export const brokenLogLinksIn = (
  snapshot: Snapshot,
  others: readonly OtherSnapshot[],
): Fact<readonly BrokenLogLinks[]> => {
  const sources = [
    factOf(snapshot, facts.logletTails),
    factOf(snapshot, facts.logs),
    factOf(snapshot, facts.nodesConfiguration),
  ]
  const unread = sources.find((source) => source.status === 'unavailable')
  if (unread !== undefined) return unread
  const comparable = others.filter((other) => valueOf(other.snapshot, facts.logletTails) !== undefined)
  const bySequencer = Map.groupBy(openLoglets(snapshot).values(), ({ sequencer }) => sequencer)
  const value: BrokenLogLinks[] = []
  let isUndecided = false
  for (const [sequencer, loglets] of bySequencer) {
    const servers = new Set(loglets.flatMap(({ copies }) => [...copies.keys()]))
    servers.delete(sequencer)
    const byState = Map.groupBy(servers, (server) => {
      const link = { sequencer, server, loglets: loglets.filter(({ copies }) => copies.has(server)) }
      return isSilent(link, snapshot) ? 'broken' : compared(link, comparable)
    })
    const broken = byState.get('broken')
    if (broken !== undefined) value.push(linksOf(sequencer, broken, loglets, snapshot))
    isUndecided ||= byState.has('undecided')
  }
  return !isUndecided || value.some(({ stalledLogs }) => stalledLogs.length > 0)
    ? collectedAt(value, snapshot.endedAt)
    : askForRecheck(snapshot, 'a log server lacks records, and may be cut off or busy')
}

/** The connection from a sequencer to a log server, and the loglets that use it. */
interface Link {
  readonly sequencer: number
  readonly server: number
  readonly loglets: readonly OpenLoglet[]
}

/** Whether the server has missed the regular requests of the sequencer. Their interval is only known for the default setting. */
const isSilent = ({ sequencer, server, loglets }: Link, snapshot: Snapshot): boolean => {
  const settings = valueOf(snapshot, facts.settings, nodeKey(sequencer))
  return (
    settings?.['bifrost.replicated-loglet.sequencer-inactivity-timeout'] === '15s' &&
    loglets.every(({ copies }) => (copies.get(server)?.silentSeconds ?? 0) >= maxSilentSeconds)
  )
}

/**
 * A sequencer sends each record to all log servers, but gives up on the slower ones once it has a quorum. A server that is behind is therefore
 * only cut off if it receives nothing while other records are committed, or while an append waits for it.
 */
const compared = (
  { server, loglets }: Link,
  others: readonly OtherSnapshot[],
): 'broken' | 'undecided' | 'no-evidence' => {
  const tailIn = ({ copies }: OpenLoglet) => copies.get(server)?.tail
  const behind = loglets.filter((loglet) => !loglet.isAtRest && tailIn(loglet) !== loglet.tail)
  const hasChanged = others.some(({ snapshot }) =>
    loglets.some((loglet) => {
      const other = sameIn(snapshot, loglet)
      return other === undefined || tailIn(other) !== tailIn(loglet)
    }),
  )
  if (behind.length === 0 || hasChanged) return 'no-evidence'
  const conclusive = others.find(({ isConclusive }) => isConclusive)
  if (conclusive === undefined) return 'undecided'
  const isLeftOut = behind.some((loglet) => {
    const both = [loglet, sameIn(conclusive.snapshot, loglet) ?? loglet]
    const hasCommitted = both.some(({ committed }) => both.some(({ tail }) => committed > tail))
    return hasCommitted || both.every(waitsForQuorum)
  })
  return isLeftOut ? 'broken' : 'no-evidence'
}

const sameIn = (snapshot: Snapshot, { logId, segment }: OpenLoglet): OpenLoglet | undefined => {
  const other = openLoglets(snapshot).get(logId)
  return other?.segment === segment ? other : undefined
}

/** Whether the last record is on too few log servers, even if all those with an unknown state have it. */
const waitsForQuorum = ({ copies, tail, committed, isQuorum }: OpenLoglet): boolean =>
  committed < tail && !isQuorum((node) => (copies.get(node)?.tail ?? tail) === tail)

const linksOf = (
  sequencer: number,
  servers: readonly number[],
  loglets: readonly OpenLoglet[],
  snapshot: Snapshot,
): BrokenLogLinks => {
  const isUp = (node: number): boolean => !isDown(factOf(snapshot, facts.ident, nodeKey(node)))
  const affected = loglets.filter(({ copies }) => servers.some((server) => copies.has(server)))
  const stalled = affected.filter(
    ({ isQuorum }) => !isQuorum((node) => isUp(node) && !servers.includes(node)),
  )
  return {
    sequencer: nodeKey(sequencer),
    servers: servers.toSorted((a, b) => a - b).map(nodeKey),
    logs: affected.map(({ logId }) => logId),
    stalledLogs: stalled.map(({ logId }) => logId),
  }
}
