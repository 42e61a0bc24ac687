const firstMs = 250
const longestMs = 5_000
const growth = 1.5
/** Random variation, so that processes that started together do not stay in step. */
const jitter = 0.2

/** Counts the results in a row that were the same. Results with the same key are the same. */
export interface Streak {
  readonly key: string
  /** 0 after a change. */
  readonly unchangedCount: number
}

/** The streak after another result. */
export const streakAfter = (before: Streak | undefined, shown: unknown): Streak => {
  const key = JSON.stringify(shown)
  return { key, unchangedCount: before?.key === key ? before.unchangedCount + 1 : 0 }
}

/** The pause after this number of snapshots without a change; `random` is from 0 to 1. */
export const pauseMs = (unchangedCount: number, random: number): number => {
  const ms = Math.min(firstMs * growth ** unchangedCount, longestMs)
  return Math.round(ms * (1 - jitter + 2 * jitter * random))
}
