import { agree, valueOf, versionsInUse } from '@restate-preflight/core'
import { minorOf } from '@restate-preflight/core/helpers'
import {
  elapsed,
  factOf,
  formatDuration,
  type Migration,
  storedCalls,
  toAction,
} from '@restate-preflight/core/host'
import type { NodesConfiguration } from '@restate-preflight/core/model'
import { type RuleAnswer, noDetails, sameQuestion } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'
import { whyUncounted } from './ended-calls.ts'
import { releasesAhead } from './path.ts'

/** A migration, with the minor version that runs it. */
interface Ahead extends Migration {
  readonly minor: string
}

/** The migration that the oldest node has yet to pass on its way to this version; null if there is none. */
export const migrationAhead = (configuration: NodesConfiguration, to: string): Ahead | null => {
  const { version, migration } = releasesAhead(configuration, to).findLast((own) => own.migration) ?? {}
  return version === undefined || migration === undefined ? null : { ...migration, minor: minorOf(version) }
}

/**
 * The migration that can make a change of leaders take noticeably longer; null if there is none. During an upgrade, this concerns any stop,
 * because a node with the new version can take over.
 */
export const slowMigration = (situation: KnownSituation): Ahead | null => {
  const { parts, question } = situation
  const migration = [question.to, versionsInUse(parts.configuration)[0]?.version]
    .map((to) => (to === undefined ? null : migrationAhead(parts.configuration, to)))
    .find((found) => found !== null)
  if (migration === undefined) return null
  const ms = estimateMs(situation, migration)
  return (ms === null ? hasMigrated(parts.views, migration) : ms < noticeableMs) ? null : migration
}

/** How many calls the upgrade migrates, and how long partitions pause for it. */
export const migrationNotes = (situation: KnownSituation, to: string): readonly string[] => {
  const migration = migrationAhead(situation.parts.configuration, to)
  if (migration === null) return []
  const { minor, msPer100000Calls, manyCalls, shortcut } = migration
  const what = `When a node with ${minor} first leads a partition, the partition is unavailable until it has migrated its open and completed calls.`
  const rate = `${elapsed(msPer100000Calls)} per 100,000 calls, as measured on 2 cores`
  const calls = factOf(situation.snapshot, storedCalls)
  if (calls.status === 'unavailable')
    return hasMigrated(situation.parts.views, migration)
      ? []
      : [`${what} Expect ${rate}. The calls could not be counted: ${whyUncounted(calls.error)}.`]
  const { total, largest } = calls.value.unmigrated
  if (total === 0) return []
  const estimate = estimateText(estimateMs(situation, migration) ?? 0)
  const counts = `${grouped(total)} ${agree(total, 'call', 'calls')}, at most ${grouped(largest)} in one partition`
  return [
    `${what} To migrate: ${counts}. The longest pause is ${estimate} (${rate}).`,
    ...(largest > manyCalls ? [shortcut] : []),
  ]
}

/** The migration would take longer than the pause that `--downtime` accepts. */
export const migrationTooLong = (situation: KnownSituation): RuleAnswer | null => {
  const { parts, question } = situation
  const { step, to, downtimeMs } = question
  const migration = step === 'upgrade' && to !== undefined ? slowMigration(situation) : null
  const ms = migration === null ? null : estimateMs(situation, migration)
  if (migration === null || ms === null || downtimeMs === undefined || ms <= downtimeMs) return null
  const because = `a partition needs ${estimateText(ms)} to migrate its calls, but --downtime accepts ${elapsed(downtimeMs)}`
  // The node also has to start, and the estimate is from another machine.
  const longerMs = Math.ceil((2 * ms) / 60_000) * 60_000
  return {
    ...noDetails,
    answer: 'no',
    because,
    blockers: [{ subsystem: 'versions', reason: because, count: 1, examples: [] }],
    nextSteps: [
      question.isForPlan === true
        ? {
            text: `If calls can wait that long, run \`plan upgrade\` with \`--downtime ${formatDuration(longerMs)}\`.`,
          }
        : toAction({
            text: 'If calls can wait that long, accept a longer pause:',
            command: sameQuestion(parts.configuration, { ...question, downtimeMs: longerMs }),
          }),
      { text: migration.shortcut },
    ],
  }
}

const noticeableMs = 1_000

/** For the partition with most calls; null if they were not counted. */
const estimateMs = ({ snapshot }: KnownSituation, { msPer100000Calls }: Migration): number | null => {
  const largest = valueOf(snapshot, storedCalls)?.unmigrated.largest
  return largest === undefined ? null : (largest / 100_000) * msPer100000Calls
}

const estimateText = (ms: number): string => (ms < noticeableMs ? 'under 1 s' : `about ${elapsed(ms)}`)

type Views = KnownSituation['parts']['views']

/** Whether these views show that all partitions have migrated at least their open calls. */
export const hasMigratedOpenCalls = (views: Views, { feature, partialFeature }: Migration): boolean =>
  allPartitionsHave(views, (own) => own === feature || own === partialFeature)

/** Whether these views show that all partitions have run a migration. */
const hasMigrated = (views: Views, { feature }: Migration): boolean =>
  allPartitionsHave(views, (own) => own === feature)

const allPartitionsHave = (views: Views, isWanted: (feature: string) => boolean): boolean => {
  const replicas = [...views.values()].flatMap(({ nodes }) =>
    nodes.flatMap((node) => (node.state === 'alive' ? node.partitions : [])),
  )
  // A replica that is starting reports no features.
  const partitions = [...Map.groupBy(replicas, ({ partitionId }) => partitionId).values()]
  return (
    partitions.length > 0 &&
    partitions.every((own) => own.some(({ enabledFeatures }) => enabledFeatures?.some(isWanted)))
  )
}

const grouped = (count: number): string => count.toLocaleString('en-US')
