import { type Fact, facts, list, type Snapshot } from '@restate-preflight/core'
import { capitalized, errorCodes, hasCode, factOf } from '@restate-preflight/core/host'

/** What answering nodes were asked for in vain, as a sentence; null if there is nothing. Each of these facts can hide a failure. */
export const unreadText = (snapshot: Snapshot): string | null => {
  const unread = evidence.filter(([{ id, per }]) =>
    Object.entries(snapshot.facts[id] ?? {}).some(
      ([subject, fact]) =>
        hasFailed(fact) && (per !== 'node' || factOf(snapshot, facts.ident, subject).status === 'collected'),
    ),
  )
  return unread.length === 0
    ? null
    : `${capitalized(list(unread.map(([, name]) => name)))} could not be read.`
}

const evidence = [
  [facts.clusterState, 'the views of admin nodes'],
  [facts.epoch, 'replica sets'],
  [facts.logletTails, 'the tails of the logs'],
  [facts.settings, 'node settings'],
  [facts.trimPoint, 'trim points'],
] as const

/** Whether a fact was asked for in vain, and not left out by the run, by a capture, or by an older server. */
export const hasFailed = (fact: Fact<unknown>): boolean =>
  fact.status === 'unavailable' &&
  !hasCode(
    fact.error,
    errorCodes.notInSnapshot,
    errorCodes.nodeSkipped,
    errorCodes.notCaptured,
    errorCodes.notImplemented,
  )
