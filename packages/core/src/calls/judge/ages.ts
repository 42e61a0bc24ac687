import type { Ages, CallGroup } from '../../model/index.ts'

/** The ages of the oldest and the newest of some calls, in seconds. Without calls, they are 0 and infinite. */
interface Ago {
  readonly oldest: number
  readonly newest: number
}

/** How long ago these calls arrived. */
export const startedAgo = (...groups: readonly CallGroup[]): Ago => span(groups.map(({ started }) => started))

/** How long ago these calls ended, began to fail, or last made progress. */
export const changedAgo = (...groups: readonly CallGroup[]): Ago => span(groups.map(({ changed }) => changed))

const span = (all: readonly Ages[]): Ago => ({
  oldest: all.reduce((max, [oldest]) => Math.max(max, oldest), 0),
  newest: all.reduce((min, [, newest]) => Math.min(min, newest), Infinity),
})
