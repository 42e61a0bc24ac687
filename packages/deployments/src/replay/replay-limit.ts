/**
 * An entry point of its own, because every command loads the help, and only a few need the rest of this package.
 * @packageDocumentation
 */

/** How many calls are replayed by default, unless there are more distinct sequences of steps. */
export const defaultReplayLimit = 1_000
