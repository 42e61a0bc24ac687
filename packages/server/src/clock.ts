/** The time for everything that `serve` stores, shows and judges. Processes that share a database all use its clock. */
export interface ServeClock {
  /** Milliseconds since the epoch: by the database once it was read, and until then by this machine. */
  readonly now: () => number
  /** Like `now`, but it does not jump when the clock of this machine is set. */
  readonly steady: () => number
  /** How far the clock of this machine is ahead of `steady`. */
  readonly aheadMs: () => number
  /** Reads the clock of the database, and uses it from now on. */
  readonly follow: (read: () => Promise<number>) => Promise<void>
}

/** A smaller difference between two clocks is not reported. */
export const clockToleranceMs = 5_000

/** A clock that starts with the time of this machine. */
export const serveClock = (machine: () => number = () => Date.now()): ServeClock => {
  let offsetMs = machine() - performance.now()
  let isFollowing = false
  const steady = () => Math.floor(performance.now() + offsetMs)
  return {
    now: () => (isFollowing ? steady() : machine()),
    steady,
    aheadMs: () => machine() - steady(),
    follow: async (read) => {
      const askedAt = performance.now()
      const time = await read()
      // The time was read between question and answer. Changing only what contradicts that keeps slow answers from moving the clock.
      offsetMs = Math.min(Math.max(offsetMs, time - performance.now()), time + 1 - askedAt)
      isFollowing = true
    },
  }
}
