import { facts, type Snapshot } from '@restate-preflight/core'
import { withEarlierSnapshot } from '@restate-preflight/core/host'
import { type ClusterBuilder, testTime } from '@restate-preflight/testkit'

/** The last of some runs, each compared with the one before. */
export const runs = (...all: readonly (ClusterBuilder | Snapshot)[]): Snapshot =>
  all
    .map((one) => ('build' in one ? one.build() : one))
    .reduce((earlier, snapshot) => withEarlierSnapshot(snapshot, earlier))

/** Sets how long the processes have run. Those of a new builder have run for an hour. Generations stay, as after a restore. */
export const aged = (
  builder: ClusterBuilder,
  ageSeconds: number,
  nodes = ['N1', 'N2', 'N3'],
): ClusterBuilder =>
  nodes.reduce((own, node) => own.change(facts.ident, (ident) => ({ ...ident, ageSeconds }), node), builder)

/** A snapshot that is read some seconds after those of builders, by the clock of this machine. */
export const readAfter = (seconds: number, builder: ClusterBuilder): Snapshot => {
  const time = new Date(Date.parse(testTime) + 1_000 * seconds).toISOString()
  return JSON.parse(JSON.stringify(builder.build()), (name, value: unknown) =>
    ['takenAt', 'endedAt', 'readAt'].includes(name) ? time : value,
  ) as Snapshot
}
