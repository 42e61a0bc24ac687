/**
 * Which nodes restart in a loop.
 * @packageDocumentation
 */

import type { Restarts } from '../facts/restarts-fact.ts'

/** A node that restarts this often while it is watched is in a loop. */
export const loopRestarts = 2

/** The keys of the nodes in a loop. They take turns if each new leader crashes, so some of them may have restarted only once so far. */
export const loopingNodes = (restarts: ReadonlyMap<string, Restarts>): readonly string[] =>
  [...restarts.values()].some(({ count }) => count >= loopRestarts) ? [...restarts.keys()] : []
