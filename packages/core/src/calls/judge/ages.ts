import type { CallGroup } from '../../model/index.ts'

/** The ages of the oldest and the newest of some calls, in seconds. Without calls, they are 0 and infinite. */
interface Ago {
  readonly oldest: number
  readonly newest: number
}

/** How long ago these calls arrived. */
export const startedAgo = (...groups: readonly CallGroup[]): Ago => span(groups, 'started')

/** How long ago these calls ended, began to fail, or last made progress. */
export const changedAgo = (...groups: readonly CallGroup[]): Ago => span(groups, 'changed')

const span = (groups: readonly CallGroup[], by: 'started' | 'changed'): Ago => {
  const ago = { oldest: 0, newest: Infinity }
  for (const { [by]: ages } of groups) {
    ago.oldest = Math.max(ago.oldest, ages[0])
    ago.newest = Math.min(ago.newest, ages[1])
  }
  return ago
}
