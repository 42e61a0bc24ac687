import { type Config, PreflightError } from '@restate-preflight/core'
import { isRecord } from '@restate-preflight/core/host'
import { durationWords, parseDuration } from '../duration.ts'
import type { Mistake, Path } from '../mistake.ts'
import type { Cron } from './cron.ts'

/** When something is repeated. */
export interface Rhythm {
  /** With a cron expression, the longest time between two runs. */
  readonly intervalMs: number
  readonly cron?: Cron | undefined
}

export const scheduleWords = `${durationWords}, or a cron expression such as \`0 3 * * * Europe/Berlin\``

/** Whether a text is meant as a cron expression. `cronMistakes` reports whether it is valid. */
export const looksLikeCron = (text: string): boolean =>
  parseDuration(text) === null && /[*@]|TZ=|^\d\S*(?:\s+\S+){4}/u.test(text.trim())

/** The schedules that a valid configuration has for a cluster, the most frequent first. Empty if it has none. */
export const schedulesOf = async (
  { clusters, serve }: Config,
  cluster: string | null,
): Promise<readonly (Rhythm & { readonly profile: string })[]> => {
  const table = (cluster === null ? undefined : clusters?.[cluster]?.schedules) ?? serve?.schedules ?? {}
  const schedules = await Promise.all(
    Object.entries(table).map(async ([profile, text]) => ({ profile, ...(await rhythmOf(text)) })),
  )
  return schedules.toSorted((a, b) => a.intervalMs - b.intervalMs)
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
  const intervalMs = pauses.get(cron.expression) ?? longestPauseMs(cron)
  pauses.set(cron.expression, intervalMs)
  return { intervalMs, cron }
}

const cronsIn = (owner: unknown, path: Path): readonly { readonly path: Path; readonly text: string }[] =>
  entriesOf(isRecord(owner) ? owner['schedules'] : null).flatMap(([profile, text]) =>
    typeof text === 'string' && looksLikeCron(text) ? { path: [...path, 'schedules', profile], text } : [],
  )

const entriesOf = (value: unknown): readonly (readonly [string, unknown])[] =>
  isRecord(value) ? Object.entries(value) : []
