import { hourMs } from '@restate-preflight/core/host'

/** How far the clocks of two machines can differ, or a run can be recorded after a later one, without a clock being wrong. */
export const toleranceMs = 5 * 60_000

/** The number of the hour since the epoch. */
export const hourOf = (at: number): number => Math.floor(at / hourMs)

/**
 * Whether a run that is recorded now replaces what an earlier recorded one has left. If that one is much later by its clock, one of the
 * clocks is wrong, and the order of recording decides.
 */
export const supersedes = (at: number, storedAt: number | undefined): boolean =>
  storedAt === undefined || at > storedAt || storedAt - at > toleranceMs
