import type { Behavior, Call } from '@restate-preflight/testkit/traffic'

export type { Behavior, Call }

/** Calls at even intervals. */
export const calls = (
  count: number,
  [from, to]: readonly [number, number],
  how: Behavior | ((index: number) => Behavior) = {},
): Call[] =>
  Array.from({ length: count }, (_, index) => ({
    at: from + ((index + 0.5) * (to - from)) / count,
    ...(typeof how === 'function' ? how(index) : how),
  }))

/** `bad` of each `all` calls behave like this, and the others succeed at once. */
export const some =
  (bad: number, all: number, how: Behavior) =>
  (index: number): Behavior =>
    (index * bad) % all < bad ? how : {}
