import { type Config, PreflightError } from '@restate-preflight/core'
import { isRecord } from '@restate-preflight/core/host'
import { durationWords, parseDuration } from '../duration.ts'
import type { Mistake, ConfigPath } from '../mistake.ts'
import type { Cron } from './cron.ts'
import { defaultInterval, mergeSchedules } from './merge-schedules.ts'

/** When something is repeated. */
export interface Rhythm {
  /** With a cron expression, the longest time between two runs. */
  readonly intervalMs: number
  readonly cron?: Cron | undefined
}

export const scheduleWords = `${durationWords}, a cron expression such as \`0 3 * * * Europe/Berlin\`, or off`

/** Whether a text is meant as a cron expression. `cronMistakes` reports whether it is valid. */
export const looksLikeCron = (text: string): boolean =>
  parseDuration(text) === null && /[*@]|TZ=|^\d\S*(?:\s+\S+){4}/u.test(text.trim())

/** A profile, and when it runs. */
export interface ScheduledProfile extends Rhythm {
  readonly profile: string
}

/** What the command line of `serve` sets. It only changes the schedule `default`. */
export interface RegularCheck {
  /** The profile that runs in the place of `default`; undefined if the user has selected neither a profile nor checks. */
  readonly profile?: string | undefined
  /** A valid duration. */
  readonly interval?: string | undefined
}

/**
 * The schedules that a valid configuration has for a cluster, the most frequent first.
 * @throws PreflightError RP1004 if all are off.
 */
export const schedulesOf = async (
  config: Config,
  cluster: string | null,
  { profile: selected, interval }: RegularCheck = {},
): Promise<readonly [ScheduledProfile, ...ScheduledProfile[]]> => {
  const { default: configured = 'off', ...table } = mergeSchedules(config, cluster)
  const regular = selected ?? 'default'
  const { [regular]: own = 'off', ...rest } = table
  // What the user has selected runs, also if `default` is off.
  const fallback = selected === undefined ? 'off' : (config.serve?.interval ?? defaultInterval)
  const time = interval ?? [configured, own].find((text) => text !== 'off') ?? fallback
  const schedules = await Promise.all(
    Object.entries({ [regular]: time, ...rest })
      .filter(([, text]) => text !== 'off')
      .map(async ([profile, text]) => ({ profile, ...(await rhythmOf(text)) })),
  )
  const [first, ...others] = schedules.toSorted((a, b) => a.intervalMs - b.intervalMs)
  if (first !== undefined) return [first, ...others]
  const name = cluster === null ? 'the cluster' : `the cluster ${cluster}`
  throw new PreflightError('RP1004', `All schedules of ${name} are off, so serve would never check it.`, {
    fix: 'Give it a schedule, such as `default: 1m`, or remove it from the configuration.',
  })
}

/** The invalid cron expressions in a configuration, which can have other errors too. */
export const cronMistakes = async (config: unknown): Promise<readonly Mistake[]> => {
  const { serve, clusters } = isRecord(config) ? config : {}
  const found = [
    ...cronsIn(serve, ['serve']),
    ...entriesOf(clusters).flatMap(([name, cluster]) => cronsIn(cluster, ['clusters', name])),
  ]
  if (found.length === 0) return []
  const { parseCron } = await import('./cron.ts')
  return found.flatMap(({ path, text }) => {
    const cron = parseCron(text)
    return 'reason' in cron ? { path, reason: cron.reason } : []
  })
}

/** Hundreds of clusters can share a schedule, and finding its longest pause takes a year of its times. */
const pauses = new Map<string, number>()

const rhythmOf = async (text: string): Promise<Rhythm> => {
  const durationMs = parseDuration(text)
  if (durationMs !== null) return { intervalMs: durationMs }
  const { longestPauseMs, parseCron } = await import('./cron.ts')
  const cron = parseCron(text)
  if ('reason' in cron) throw new PreflightError('RP1004', cron.reason)
  return { intervalMs: pauses.getOrInsertComputed(cron.expression, () => longestPauseMs(cron)), cron }
}

const cronsIn = (
  owner: unknown,
  path: ConfigPath,
): readonly { readonly path: ConfigPath; readonly text: string }[] =>
  entriesOf(isRecord(owner) ? owner['schedules'] : null).flatMap(([profile, text]) =>
    typeof text === 'string' && looksLikeCron(text) ? { path: [...path, 'schedules', profile], text } : [],
  )

const entriesOf = (value: unknown): readonly (readonly [string, unknown])[] =>
  isRecord(value) ? Object.entries(value) : []
