import { facts } from '../facts/facts.ts'
import { type Snapshot, valueOf } from '../snapshot/snapshot.ts'
import type { MetadataOutage } from './outage.ts'

/** The store answers reads, but none of the writes that the nodes try succeeds. Stopping a node does not end this. */
export const refusedWrites = (snapshot: Snapshot): readonly MetadataOutage[] =>
  valueOf(snapshot, facts.metadataWrites)?.state === 'refused'
    ? [
        {
          kind: 'metadata',
          because: 'unwritable',
          problem: 'the metadata store refuses writes',
          nodes: [],
          partitions: [],
        },
      ]
    : []
