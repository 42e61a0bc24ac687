import { counted, facts, list, type Snapshot, valueOf, valuesOf } from '@restate-preflight/core'
import { isBefore, releases } from '@restate-preflight/core/helpers'
import {
  type DelayedSends,
  delayedSends,
  elapsed,
  factOf,
  type Migration,
  minRetentionMs,
  type Release,
  retentionMsOf,
  toAction,
} from '@restate-preflight/core/host'
import type { NodesConfiguration } from '@restate-preflight/core/model'
import { shortList } from '@restate-preflight/engine/parts'
import { type Question, type RuleAnswer, noDetails, sameQuestion } from '../question/question.ts'
import { whyUncounted } from './ended-calls.ts'
import { hasMigratedOpenCalls } from './migration.ts'
import { releasesAhead, type VersionSituation } from './path.ts'

type Change = Pick<Question, 'to' | 'turnsOn'>

/** A migration that a step starts, and that a delayed send can crash. */
interface CrashRisk {
  readonly migration: Migration
  readonly startedBy: 'version' | 'setting'
  /** What can happen, as a clause. */
  readonly crash: string
  /** When the risk ends, as in "until all nodes run 1.8.2". */
  readonly until: string
}

/** The name with which `--accept` overrides both rules. */
export const acceptsDelayedSends = 'delayed-sends'

/** The cluster has recently had delayed sends, and one of them during the migration can crash a partition. */
export const judgeDelayedSends = ({ snapshot, question }: VersionSituation): RuleAnswer | null => {
  const risk = findCrashRisk(snapshot, question)
  if (risk === null) return null
  const senders = valueOf(snapshot, delayedSends) ?? []
  const isAccepted = question.accepted?.includes(acceptsDelayedSends) === true
  if (senders.length === 0 && !isAccepted) return null
  const because = isAccepted
    ? risk.crash
    : `${risk.crash}, and the last 24 hours had ${describeSenders(senders)}`
  return {
    ...noDetails,
    answer: 'no',
    because,
    blockers: [{ subsystem: 'versions', reason: because, count: 1, examples: [] }],
    nextSteps: [
      {
        text: `To avoid the crash, keep these senders from making delayed sends ${risk.until}, and then accept the earlier ones. Calls that are already scheduled are safe, unless they make a delayed send themselves.`,
      },
      {
        text: `If the senders cannot stop, ${risk.startedBy === 'version' ? 'stay on this version' : 'leave the setting off'} until a release of Restate has the fix.`,
      },
    ],
    consequences: [acceptsDelayedSends],
    isFinal: true,
  }
}

/** It could not be read whether there are delayed sends. For an upgrade, the guard asks about a stop, and has its own advice for a read that failed. */
export const judgeUnreadSends = (situation: VersionSituation): RuleAnswer | null => {
  const { parts, snapshot, question } = situation
  const risk = findCrashRisk(snapshot, question)
  if (risk === null) return null
  const isSetting = risk.startedBy === 'setting'
  const because =
    question.step === 'upgrade' || isSetting ? whySendsUnread(snapshot, question, question.accepted) : null
  if (because === null) return judgeUnretainedSends(situation)
  return {
    ...noDetails,
    answer: 'unknown',
    because,
    nextSteps: [
      isSetting
        ? { text: 'Make the Admin API reachable, and ask again.' }
        : toAction({
            text: 'Ask again with an address of the Admin API that this machine can reach:',
            command: sameQuestion(parts.configuration, question, '--admin-url', '<URL>'),
          }),
      { text: `Or make sure that no client and no service makes a delayed send ${risk.until}.` },
    ],
    consequences: [acceptsDelayedSends],
  }
}

/** Null unless this step can crash on delayed sends, which were neither read nor accepted. */
export const whySendsUnread = (
  snapshot: Snapshot,
  change: Change,
  accepted: readonly string[] = [],
): string | null => {
  const unread = [factOf(snapshot, delayedSends), factOf(snapshot, facts.services)].find(
    (fact) => fact.status === 'unavailable',
  )
  const risk = findCrashRisk(snapshot, change)
  if (unread === undefined || accepted.includes(acceptsDelayedSends) || risk === null) return null
  return `${risk.crash}, and the calls could not be read: ${whyUncounted(unread.error)}`
}

/** Null unless a partition has yet to run a migration that this step starts, and during which a delayed send can crash it. */
export const findCrashRisk = (snapshot: Snapshot, change: Change): CrashRisk | null => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const risk = configuration && (riskOfVersion(configuration, change) ?? riskOfSetting(configuration, change))
  return risk && !hasMigratedOpenCalls(valuesOf(snapshot, facts.clusterState), risk.migration) ? risk : null
}

/** The migration of these rows that has the fault, unless one of them has the fix. */
export const findCrashingMigration = (ahead: readonly Release[]): Release['migration'] =>
  ahead.some(({ fixesDelayedSends }) => fixesDelayedSends)
    ? undefined
    : ahead.find(({ migration }) => migration?.crashesOnDelayedSends)?.migration

/** A send leaves no trace once Restate has deleted its call. */
const judgeUnretainedSends = ({ snapshot, question }: VersionSituation): RuleAnswer | null => {
  const risk = findCrashRisk(snapshot, question)
  if (risk === null || question.accepted?.includes(acceptsDelayedSends) === true) return null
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
    because: `${risk.crash}, and earlier sends cannot be seen, because Restate keeps the ended calls of ${names} for less than an hour`,
    nextSteps: [
      {
        text: `Search the code of the callers of ${names} for delayed sends, and keep them from making any ${risk.until}.`,
      },
    ],
    consequences: [acceptsDelayedSends],
    isFinal: true,
  }
}

const riskOfVersion = (configuration: NodesConfiguration, { to }: Change): CrashRisk | undefined => {
  const migration = to === undefined ? undefined : findCrashingMigration(releasesAhead(configuration, to))
  return (
    migration && {
      migration,
      startedBy: 'version',
      crash: describeCrash(`to Restate ${to}`),
      until: `until all nodes run ${to}`,
    }
  )
}

/** The setting has no effect from the version that always migrates. */
const riskOfSetting = (
  { nodes }: NodesConfiguration,
  { to, turnsOn = [] }: Change,
): CrashRisk | undefined => {
  const { version, migration } = releases.find((row) => row.migration?.crashesOnDelayedSends) ?? {}
  if (version === undefined || migration?.optIn === undefined) return undefined
  const { setting, since } = migration.optIn
  if (!turnsOn.includes(setting) || (to !== undefined && !isBefore(to, version))) return undefined
  const older = nodes.map(({ binaryVersion }) => binaryVersion).filter((own) => isBefore(own, version))
  if (older.every((own) => isBefore(own, since) && isBefore(to ?? own, since))) return undefined
  return {
    migration,
    startedBy: 'setting',
    crash: describeCrash(`that ${setting} starts`),
    until: `until all nodes run with ${setting}`,
  }
}

const describeCrash = (which: string): string =>
  `a delayed send during the migration ${which} can permanently crash all replicas of a partition`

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
