import { counted, facts, list, type Snapshot, valueOf, valuesOf } from '@restate-preflight/core'
import {
  type DelayedSends,
  delayedSends,
  elapsed,
  factOf,
  minRetentionMs,
  type Release,
  retentionMsOf,
  toAction,
} from '@restate-preflight/core/host'
import { shortList } from '@restate-preflight/engine/parts'
import { type RuleAnswer, noDetails, sameQuestion } from '../question/question.ts'
import { whyUncounted } from './ended-calls.ts'
import { hasMigrated } from './migration.ts'
import { releasesAhead, type VersionSituation } from './path.ts'

/** The name with which `--accept` overrides both rules. */
export const acceptsDelayedSends = 'delayed-sends'

/** The cluster has recently had delayed sends, and one of them during the migration can crash a partition. */
export const judgeDelayedSends = ({ snapshot, question }: VersionSituation): RuleAnswer | null => {
  const { to, accepted } = question
  if (to === undefined || !mayCrash(snapshot, to)) return null
  const senders = valueOf(snapshot, delayedSends) ?? []
  const isAccepted = accepted?.includes(acceptsDelayedSends) === true
  if (senders.length === 0 && !isAccepted) return null
  const because = isAccepted
    ? describeCrash(to)
    : `${describeCrash(to)}, and the last 24 hours had ${describeSenders(senders)}`
  return {
    ...noDetails,
    answer: 'no',
    because,
    blockers: [{ subsystem: 'versions', reason: because, count: 1, examples: [] }],
    nextSteps: [
      {
        text: `To avoid the crash, keep these senders from making delayed sends until all nodes run ${to}, and then accept the earlier ones. Calls that are already scheduled are safe, unless they make a delayed send themselves.`,
      },
      { text: 'If the senders cannot stop, stay on this version until a release of Restate has the fix.' },
    ],
    consequences: [acceptsDelayedSends],
    isFinal: true,
  }
}

/** It could not be read whether there are delayed sends. The guard asks about a stop, and has its own advice for a read that failed. */
export const judgeUnreadSends = (situation: VersionSituation): RuleAnswer | null => {
  const { parts, snapshot, question } = situation
  const { step, to, accepted } = question
  const because = step === 'upgrade' && to !== undefined ? whySendsUnread(snapshot, to, accepted) : null
  if (because === null) return judgeUnretainedSends(situation)
  return {
    ...noDetails,
    answer: 'unknown',
    because,
    nextSteps: [
      toAction({
        text: 'Ask again with an address of the Admin API that this machine can reach:',
        command: sameQuestion(parts.configuration, question, '--admin-url', '<URL>'),
      }),
      { text: `Or make sure that no client and no service makes a delayed send until all nodes run ${to}.` },
    ],
    consequences: [acceptsDelayedSends],
  }
}

/** Null unless this upgrade can crash on delayed sends, which were neither read nor accepted. */
export const whySendsUnread = (
  snapshot: Snapshot,
  to: string,
  accepted: readonly string[] = [],
): string | null => {
  const unread = [factOf(snapshot, delayedSends), factOf(snapshot, facts.services)].find(
    (fact) => fact.status === 'unavailable',
  )
  if (unread === undefined || accepted.includes(acceptsDelayedSends) || !mayCrash(snapshot, to)) return null
  return `${describeCrash(to)}, and the calls could not be read: ${whyUncounted(unread.error)}`
}

/** Whether a partition has yet to run a migration during which a delayed send can crash it. */
export const mayCrash = (snapshot: Snapshot, to: string): boolean => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const migration = configuration && findCrashingMigration(releasesAhead(configuration, to))
  return migration !== undefined && !hasMigrated(valuesOf(snapshot, facts.clusterState), migration)
}

/** The migration of these rows that has the fault, unless one of them has the fix. */
export const findCrashingMigration = (ahead: readonly Release[]): Release['migration'] =>
  ahead.some(({ fixesDelayedSends }) => fixesDelayedSends)
    ? undefined
    : ahead.find(({ migration }) => migration?.crashesOnDelayedSends)?.migration

/** A send leaves no trace once Restate has deleted its call. */
const judgeUnretainedSends = ({ snapshot, question }: VersionSituation): RuleAnswer | null => {
  const { to, accepted = [] } = question
  if (to === undefined || accepted.includes(acceptsDelayedSends) || !mayCrash(snapshot, to)) return null
  const targets = (valueOf(snapshot, facts.services) ?? []).flatMap((service) =>
    service.handlers
      .filter((handler) => retentionMsOf(service, handler) < minRetentionMs)
      .map(({ name }) => `${service.name}/${name}`),
  )
  if (targets.length === 0) return null
  const names = shortList(targets)
  return {
    ...noDetails,
    answer: 'unknown',
    because: `${describeCrash(to)}, and earlier sends cannot be seen, because Restate keeps the ended calls of ${names} for less than an hour`,
    nextSteps: [
      {
        text: `Search the code of the callers of ${names} for delayed sends, and keep them from making any until all nodes run ${to}.`,
      },
    ],
    consequences: [acceptsDelayedSends],
    isFinal: true,
  }
}

const describeCrash = (to: string): string =>
  `a delayed send during the migration to Restate ${to} can permanently crash all replicas of a partition`

const maxNamed = 5

const describeSenders = (senders: readonly DelayedSends[]): string => {
  const named = senders
    .slice(0, maxNamed)
    .map(
      ({ sender, service, handler, count, newestSeconds }) =>
        `${counted(count, 'delayed send')} from ${sender ?? 'clients of the ingress'} to ${service}/${handler} (the last one ${elapsed(newestSeconds * 1_000)} ago)`,
    )
  return list(senders.length > maxNamed ? [...named, 'further ones'] : named)
}
