import type { Snapshot } from '@restate-preflight/core'
import { dayMs, instantOf } from '@restate-preflight/core/host'

/** A change to a snapshot that does not change the state of the cluster. */
export interface Variation {
  /** Completes the sentence "gives a different result with …". */
  readonly name: string
  vary(snapshot: Snapshot): Snapshot
}

/** Differences between snapshots that must not affect a check. */
export const variations: readonly Variation[] = [
  { name: 'the same snapshot again', vary: (snapshot) => snapshot },
  {
    name: 'a different order of nodes, partitions and keys',
    vary: (snapshot) => mapValues(snapshot, reordered),
  },
  { name: 'later generations', vary: (snapshot) => withFacts(snapshot, later) },
  { name: 'later LSNs', vary: (snapshot) => withFacts(snapshot, further) },
  { name: 'all times one day later', vary: (snapshot) => mapValues(snapshot, dayLater) },
]

type Replacer = (value: unknown, key: string) => unknown

const withFacts = (snapshot: Snapshot, change: Replacer): Snapshot => ({
  ...snapshot,
  facts: mapValues(snapshot.facts, change),
  previous: mapValues(snapshot.previous, change),
})

/** Applies a change to all nested values, innermost first. */
const mapValues = <T>(value: T, change: Replacer, key = ''): T => {
  const inner = Array.isArray(value)
    ? value.map((part: unknown) => mapValues(part, change, key))
    : typeof value === 'object' && value !== null
      ? Object.fromEntries(Object.entries(value).map(([name, part]) => [name, mapValues(part, change, name)]))
      : value
  return change(inner, key) as T
}

/** Lists whose order has no meaning, unlike for example the chain of a log. */
const unordered = new Set([
  'addresses',
  'advertisedAddresses',
  'absent',
  'answered',
  'blockedPartitions',
  'databases',
  'features',
  'ingresses',
  'logs',
  'memoryPools',
  'nodes',
  'nodeset',
  'partitions',
  'roles',
  'tombstones',
  'unanswered',
])

const reordered: Replacer = (value, key) => {
  if (Array.isArray(value)) {
    const list: readonly unknown[] = value
    return unordered.has(key) ? list.toReversed() : list
  }
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).toReversed())
}

const later: Replacer = (value, key) =>
  key === 'generation' && typeof value === 'number' && value > 0 ? value + 7 : value

const further: Replacer = (value, key) =>
  /Lsn$/.test(key) && typeof value === 'string' && /^[1-9]\d*$/.test(value)
    ? String(BigInt(value) + 1_000n)
    : value

const dayLater: Replacer = (value) =>
  typeof value === 'string' && /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z$/.test(value)
    ? instantOf(Date.parse(value) + dayMs)
    : value
