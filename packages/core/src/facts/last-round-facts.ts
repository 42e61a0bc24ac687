/**
 * The facts that are read after all nodes have reported the versions in their caches.
 * @packageDocumentation
 */

import type { MetadataKey } from '../model/index.ts'
import { builtInFact, estimateBytes } from './fact-origin.ts'
import { getMetadata } from './shared-reads.ts'

/** Versions of the cached keys, read from the store again at the end; null for a key that does not exist. */
export type StoredVersions = { readonly [key in MetadataKey]: number | null } & {
  /** Missing in snapshots of older versions. */
  readonly schema_registry?: number | null
}

/** A part of `facts`. */
export const lastRoundFacts = {
  storedAfter: builtInFact<StoredVersions, 'cluster'>({
    id: 'metadata.stored-after',
    per: 'cluster',
    summary: 'the versions in the metadata store after all nodes have reported theirs',
    // Only if metadata has changed during the run.
    reads: [
      { per: 'run', rpcs: 4, bytes: estimateBytes(40), calls: ['MetadataProxySvc.GetVersion'], isRare: true },
    ],
  }),
  lostRegistryCodecs: builtInFact<readonly (number | null)[], 'cluster'>({
    id: 'metadata.lost-registry-codecs',
    per: 'cluster',
    summary:
      'the codecs of schema_registry in the caches that are newer than the metadata store; null for a cache that could not be read',
    reads: [{ per: 'node', rpcs: 1, bytes: estimateBytes(1_000), calls: [getMetadata], isRare: true }],
  }),
} as const
