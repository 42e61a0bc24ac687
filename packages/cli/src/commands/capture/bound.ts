import { facts, PreflightError, type Snapshot } from '@restate-preflight/core'
import { foundationFacts, lifecycleFacts, type Recording } from '@restate-preflight/core/host'

/**
 * Limits a capture to `maxBytes` by leaving out whole facts: first the expensive ones, then the largest, and last those that
 * determine the state of the cluster. The identity of the nodes is always kept.
 * @throws PreflightError RP1212 if the rest is still too large.
 */
export const bounded = (recording: Recording, maxBytes: number): Recording => {
  let result = recording
  for (const id of ['', ...inOrderOfDispensability(recording)]) {
    if (id !== '') result = leaving(result, id)
    if (sizeOf(result) <= maxBytes) return result
  }
  throw new PreflightError(
    'RP1212',
    `the capture still has ${sizeOf(result)} bytes after all optional facts were left out`,
  )
}

const leaving = (recording: Recording, id: string): Recording => {
  const { capture } = recording
  const reduced = withoutFacts(recording, new Set([id]))
  return capture === undefined
    ? reduced
    : { ...reduced, capture: { ...capture, leftOut: [...capture.leftOut, id] } }
}

const inOrderOfDispensability = (recording: Recording): readonly string[] => {
  const costly = idsOf(Object.values(facts).filter((fact) => fact.costly === true))
  const lifecycle = idsOf(lifecycleFacts)
  const foundation = idsOf(foundationFacts)
  const rank = (id: string) => (costly.has(id) ? 0 : lifecycle.has(id) ? 2 : 1)
  const snapshots = [recording, ...(recording.rereads ?? [])]
  const size = (id: string) =>
    snapshots.reduce((sum, snapshot) => sum + sizeOf(snapshot.facts[id] ?? null), 0)
  return Object.keys(recording.facts)
    .filter((id) => !foundation.has(id))
    .map((id) => ({ id, rank: rank(id), size: size(id) }))
    .toSorted((a, b) => a.rank - b.rank || b.size - a.size)
    .map(({ id }) => id)
}

const idsOf = (of: readonly { readonly id: string }[]): ReadonlySet<string> => new Set(of.map(({ id }) => id))

const sizeOf = (value: unknown): number => Buffer.byteLength(JSON.stringify(value))

/** Removes facts from all snapshots of a recording, and notes their IDs. When the capture is read, these facts are unavailable. */
export const withoutFacts = (recording: Recording, ids: ReadonlySet<string>): Recording => {
  const others = (all: Snapshot['facts']): Snapshot['facts'] =>
    Object.fromEntries(Object.entries(all).filter(([id]) => !ids.has(id)))
  const reduced = <S extends Snapshot>(snapshot: S): S => ({
    ...snapshot,
    facts: others(snapshot.facts),
    ...(snapshot.previous === undefined ? {} : { previous: others(snapshot.previous) }),
  })
  const { rereads } = recording
  return { ...reduced(recording), ...(rereads === undefined ? {} : { rereads: rereads.map(reduced) }) }
}
