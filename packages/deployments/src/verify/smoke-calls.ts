import type { Snapshot } from '@restate-preflight/core'
import { countOf, type HandlerVerdict, thresholds } from '@restate-preflight/core/host'
import type { CallGroup, Instant } from '@restate-preflight/core/model'
import { serverTimeOf } from './rollout.ts'

/** How far the smoke test has come. The times are those of the server, at the reads before and after the command. */
export interface SmokeState {
  readonly program: string
  readonly startedAt?: Instant | undefined
  readonly endedAt?: Instant | undefined
  /** Missing until the command has ended by itself. */
  readonly exitCode?: number | undefined
}

interface SmokeRead {
  readonly smoke?: SmokeState | undefined
  readonly snapshot: Snapshot
}

/** The calls that began while the smoke test ran. */
export const smokeGroupsOf = (
  { groups }: Pick<HandlerVerdict, 'groups'>,
  { smoke, snapshot }: SmokeRead,
): readonly CallGroup[] => {
  if (smoke?.startedAt === undefined) return []
  const ageOf = (time: Instant): number => (Date.parse(serverTimeOf(snapshot)) - Date.parse(time)) / 1_000
  const [start, end] = [ageOf(smoke.startedAt), smoke.endedAt === undefined ? 0 : ageOf(smoke.endedAt)]
  return groups.filter(({ started: [oldest, newest] }) => newest <= start && oldest >= end)
}

/** The refusals that a successful smoke test has asked for, if they are few, and the only doubt about a handler that has also succeeded. */
export const intendedRefusals = (verdict: HandlerVerdict, read: SmokeRead): readonly CallGroup[] => {
  const { rule, doubt, results } = verdict
  if (read.smoke?.exitCode !== 0 || rule !== 'may-rise' || doubt === undefined) return []
  const own = smokeGroupsOf(verdict, read)
  const areIntended =
    countOf(doubt.groups) < thresholds.manyCalls &&
    doubt.groups.every((group) => results.get(group) === 'refused' && own.includes(group))
  return areIntended ? doubt.groups : []
}
