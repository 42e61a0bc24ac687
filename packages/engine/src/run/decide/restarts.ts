/**
 * Counts the restarts of nodes over all reads of a run. One snapshot cannot show a loop: the generation of a node also counts the restarts
 * of years, and a young process can be the result of a single restart.
 * @packageDocumentation
 */

import { type Fact, facts, type NodeEntry, nodeNames, type Snapshot, valueOf } from '@restate-preflight/core'
import { factOf, isDown, loopRestarts, type Restarts, withFacts } from '@restate-preflight/core/host'

/** What the reads of the last two minutes have shown of each node. By address, because a node has no ID while the whole cluster is down. */
export type Glimpses = ReadonlyMap<string, readonly Glimpse[]>

interface Glimpse {
  readonly atMs: number
  readonly generation: number | null
  /** Null if the node did not answer. */
  readonly ageSeconds: number | null
  readonly isDown: boolean
  /** Whether it has started within the last minute, and not for the first or second time. */
  readonly isYoungAgain: boolean
}

const windowMs = 120_000
const youngSeconds = 60
/** A process that has run this long is no longer awaited. */
const provenSeconds = 25
/** A loop reaches this generation within a minute or two, so a new cluster does not have to prove itself. */
const manyStarts = 5
/** A node that is down this long is no longer awaited. */
const goneMs = 10_000

/** Adds a read to the glimpses. */
export const glimpsesAfter = (before: Glimpses = new Map(), snapshot: Snapshot): Glimpses => {
  const atMs = Date.parse(snapshot.endedAt)
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const registered = new Map(configuration?.nodes.map((node) => [node.id, node.currentGeneration.generation]))
  // Each start of a node changes nodes_config.
  const changedSecondsAgo = (atMs - Date.parse(configuration?.modifiedAt ?? '')) / 1_000
  const after = new Map(before)
  for (const { key, id, address } of nodesIn(snapshot, before)) {
    const fact = factOf(snapshot, facts.ident, key)
    const ident = fact.status === 'collected' ? fact.value : undefined
    const stored = id === null ? undefined : registered.get(id)
    // The node that is provisioned goes from generation 1 to 2 without a restart.
    const generation = ident?.nodeId?.generation ?? (stored === 1 ? undefined : stored) ?? null
    const earlier = (before.get(address) ?? []).filter((glimpse) => atMs - glimpse.atMs <= windowMs)
    const age = ident?.ageSeconds ?? (earlier.length === 0 ? changedSecondsAgo : Infinity)
    const isYoungAgain = (generation ?? 0) > 2 && age < youngSeconds
    const glimpse = {
      atMs,
      generation,
      ageSeconds: ident?.ageSeconds ?? null,
      isDown: snapshot.nodes.length === 0 || isDown(fact),
      isYoungAgain,
    }
    after.set(address, [...earlier, glimpse])
  }
  return after
}

/** Adds `facts.restarts` for the nodes that have restarted. It is saved with the snapshot, so a recording gives the same result. */
export const withRestarts = (snapshot: Snapshot, glimpses: Glimpses): Snapshot => {
  const found = snapshot.nodes.flatMap(({ key, address }): readonly (readonly [string, Fact<Restarts>])[] => {
    const own = glimpses.get(address) ?? []
    const count = restartsIn(own)
    const seconds = Math.ceil(((own.at(-1)?.atMs ?? 0) - (own[0]?.atMs ?? 0)) / 1_000)
    const value = { count, seconds }
    return count === 0 ? [] : [[key, { status: 'collected', value, node: null, readAt: snapshot.endedAt }]]
  })
  return found.length === 0
    ? snapshot
    : withFacts(snapshot, { [facts.restarts.id]: Object.fromEntries(found) })
}

/** Whether the reads have shown a node that restarts in a loop. */
export const showsLoop = (glimpses: Glimpses): boolean =>
  [...glimpses.values()].some((own) => restartsIn(own) >= loopRestarts)

/** What a run waits for to tell a loop from a single restart: the nodes that have just started, and have started often or stopped since. */
export const awaitedRestarts = (glimpses: Glimpses, snapshot: Snapshot): readonly string[] => {
  if (showsLoop(glimpses)) return []
  const inDoubt = nodesIn(snapshot, glimpses).filter(({ address }) =>
    isUndecided(glimpses.get(address) ?? []),
  )
  return inDoubt.map(({ key }) => `${nodeNames(snapshot.nodes)(key)} to keep running`)
}

/** While no node answers, a snapshot lists none, so those of the earlier reads are used. */
const nodesIn = (
  { nodes }: Snapshot,
  glimpses: Glimpses,
): readonly Pick<NodeEntry, 'key' | 'id' | 'address'>[] =>
  nodes.length > 0 ? nodes : [...glimpses.keys()].map((address) => ({ key: address, id: null, address }))

const isUndecided = (own: readonly Glimpse[]): boolean => {
  const [first, last] = [own.findIndex(({ isYoungAgain }) => isYoungAgain), own.at(-1)]
  if (first < 0 || last === undefined) return false
  const since = own.slice(first)
  const hasStopped = restartsIn(since) > 0 || since.some((glimpse) => glimpse.isDown)
  if (last.ageSeconds !== null)
    return last.ageSeconds < provenSeconds && (hasStopped || (last.generation ?? 0) >= manyStarts)
  const lastUp = since.findLast(({ ageSeconds }) => ageSeconds !== null) ?? since[0] ?? last
  return last.isDown && last.atMs - lastUp.atMs < goneMs
}

/** Generations also count the starts between two reads. Ages also count the starts of a process that ends before it has joined. */
const restartsIn = (own: readonly Glimpse[]): number => {
  const generations = own.flatMap(({ generation }) => generation ?? [])
  const ages = own.flatMap(({ atMs, ageSeconds }) => (ageSeconds === null ? [] : { atMs, ageSeconds }))
  const newProcesses = ages.filter(({ atMs, ageSeconds }, index) => {
    const previous = ages[index - 1]
    return (
      previous !== undefined &&
      ageSeconds < previous.ageSeconds &&
      ageSeconds * 1_000 <= atMs - previous.atMs + 2_000
    )
  })
  return Math.max(Math.max(0, ...generations) - (generations[0] ?? 0), newProcesses.length)
}
