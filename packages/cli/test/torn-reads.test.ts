import { facts, type MetadataDigest, type Snapshot } from '@restate-preflight/core'
import { isCounted, type Recording } from '@restate-preflight/core/host'
import { metadataKeys } from '@restate-preflight/core/model'
import { cachedAt, clusterBuilder } from '@restate-preflight/testkit'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { judge } from './judge.ts'

/** What one snapshot contains of a key that is written continuously. It reads the store, the caches, and the store again. */
interface Look {
  /** The difference between each node's cache and the version in the store. -1 is normal while a write is being applied. */
  readonly caches: readonly [number, number, number]
  /** Writes between the caches and the second read of the store. */
  readonly afterwards: number
}

const at = (key: string, version: number) => (digest: MetadataDigest) => ({
  ...digest,
  version,
  bodyVersion: version,
  digest: `digest of ${key} v${version}`,
})

const snapshotOf = ({ caches, afterwards }: Look, stored: number): Snapshot => {
  const versions = caches.map((distance) => stored + distance)
  const after = Math.max(stored, ...versions) + afterwards
  const builder = clusterBuilder({ addresses: 3 })
  for (const key of metadataKeys) {
    builder.change(facts.stored, (digest) => (digest === null ? null : at(key, stored)(digest)), key)
    versions.forEach((version, index) => builder.change(facts.ident, cachedAt(key, version), `N${index + 1}`))
  }
  return builder
    .set(facts.storedAfter, { partition_table: after, bifrost_config: after, nodes_config: after })
    .build()
}

const look = fc.record({
  caches: fc.tuple(
    fc.integer({ min: -1, max: 3 }),
    fc.integer({ min: -1, max: 3 }),
    fc.integer({ min: -1, max: 3 }),
  ),
  afterwards: fc.nat(3),
})

describe('a snapshot during metadata writes', () => {
  it('causes no counted finding, however the reads interleave', async () => {
    await fc.assert(
      fc.property(look, look, fc.integer({ min: 1, max: 9 }), async (first, second, writes) => {
        const recording: Recording = {
          ...snapshotOf(first, 5),
          // Within seconds, every cache has the version that the store had in the first snapshot.
          rereads: [snapshotOf(second, 5 + writes)],
        }
        const { findings } = await judge(recording)
        expect(findings.filter(isCounted).map(({ summary }) => summary)).toEqual([])
      }),
      { numRuns: 60 },
    )
  })

  it('still causes a finding for a value that no node accepts', async () => {
    const behind: Look = { caches: [-1, -1, -1], afterwards: 1 }
    const { findings } = await judge({
      ...snapshotOf(behind, 5),
      rereads: [snapshotOf({ ...behind, caches: [-3, -3, -3] }, 7)],
    })
    expect(findings.filter(isCounted).map(({ check: id, message }) => `${id} ${message}`)).toEqual([
      'consistency/cache-matches-store value-refused',
    ])
  })
})
