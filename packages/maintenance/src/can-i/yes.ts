import {
  agree,
  assuming,
  brokenConnections,
  componentsOf,
  counted,
  leadersOf,
  without,
} from '@restate-preflight/core'
import { listNodes, runningNodes, toleranceOf } from '@restate-preflight/core/host'
import { callsNotTried, hangingCalls } from './calls.ts'
import { stuckRecords } from './progress.ts'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'
import { isInOutage } from './steadiness.ts'
import { alreadyBrokenIn, recheckForReplicas } from './stopping.ts'
import { slowMigration } from '../upgrade/migration.ts'
import { isUnjudged } from '../upgrade/notes.ts'
import { noteUnmeasuredDisks } from './weak-members.ts'
import { externalStoreNote } from './writes.ts'

/** Yes, with what the step means for callers and for the next step. */
export const othersTakeOver = (situation: KnownSituation): RuleAnswer => {
  const { question } = situation
  const alreadyBroken = [
    ...alreadyBrokenIn(situation),
    ...hangingCalls(situation),
    ...stuckRecords(situation),
  ]
  const isBroken =
    alreadyBroken.length > 0 || isInOutage(situation) || brokenConnections(situation.parts).length > 0
  return {
    ...noDetails,
    answer: 'yes',
    because: claimFor(situation, isBroken),
    alreadyBroken,
    notes: consequences(situation),
    // The largest sets depend on all replicas, not only on those that take over from these nodes.
    recheckMs: question.withLargest === true ? recheckForReplicas(situation) : undefined,
  }
}

const maxNamed = 5

/** Claims no more than was seen. */
const claimFor = (situation: KnownSituation, isBroken: boolean): string => {
  const { parts, components, areDown } = situation
  const { nodes } = situation.question
  if (nodes.size === 0) return 'no node was named'
  if (areDown) return `${listNodes(nodes, parts.nameOf)} ${agree(nodes.size, 'is', 'are')} already down`
  if (isBroken) return 'something is broken already, but nothing else stops'
  const left = runningNodes(components).filter((id) => !nodes.has(id))
  const others = left.length > maxNamed ? `the other ${left.length} nodes` : listNodes(left, parts.nameOf)
  if (slowMigration(situation) !== null)
    return `${others} ${agree(left.length, 'takes', 'take')} over, and partitions may pause to migrate their calls`
  return callsNotTried(situation) === null
    ? `everything keeps working on ${others}`
    : `logs and partitions stay available on ${others}`
}

const consequences = (situation: KnownSituation): readonly string[] => {
  const { parts, withoutRepository } = situation
  const { nodes } = situation.question
  const moving = [...(leadersOf(parts.views, parts.epochs)?.values() ?? [])].filter(
    (leader) => leader !== null && nodes.has(leader),
  ).length
  const after = toleranceOf(assuming(withoutRepository.components, nodes, 'down'), brokenConnections(parts))
  const away = listNodes(nodes, parts.nameOf)
  return [
    moving === 0 ? null : leadersMove(situation, moving),
    startedElsewhere(situation),
    situation.areDown || nodes.size === 0 ? null : callsNotTried(situation),
    externalStoreNote(situation),
    ...noteUnmeasuredDisks(situation),
    after.survives > 0 || nodes.size === 0
      ? null
      : `Until ${away} ${agree(nodes.size, 'is', 'are')} back, no other node can stop safely.`,
  ].filter((note) => note !== null)
}

const leadersMove = (situation: KnownSituation, count: number): string => {
  const moving = `${counted(count, 'partition')} ${agree(count, 'moves', 'move')} to another leader`
  const migration = slowMigration(situation)
  const time = isUnjudged(situation.question) ? '' : ' (about 5 s)'
  return migration === null
    ? `${moving}${time}.`
    : `${moving}. A first leader with ${migration.minor} only serves after the migration.`
}

/** Without trim points, only partitions with another replica count as safe. */
const startedElsewhere = ({ parts, question }: KnownSituation): string | null => {
  const { blockers } = without(componentsOf({ ...parts, trimPoints: new Map() }), question.nodes)
  const ids = blockers.flatMap((loss) => (loss.kind === 'no-replica' ? loss.ids : []))
  if (ids.length === 0) return null
  return ids.length === 1
    ? `Partition ${ids[0]} has no other replica. Its calls wait until another node has applied its log.`
    : `${counted(ids.length, 'partition')} have no other replica. Their calls wait until other nodes have applied their logs.`
}
