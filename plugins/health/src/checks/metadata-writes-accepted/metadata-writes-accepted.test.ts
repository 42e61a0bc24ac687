import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder, withExternalMetadata } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { metadataWritesAccepted } from './metadata-writes-accepted.ts'

const external = () => withExternalMetadata(clusterBuilder())

checkTester(metadataWritesAccepted, {
  passes: [
    { name: 'nodes that have nothing to write', snapshot: external() },
    {
      name: 'a store that accepts writes',
      snapshot: external().set(facts.metadataWrites, { state: 'accepted' }),
    },
  ],
  finds: [
    {
      name: 'an etcd that reports that it is unhealthy',
      snapshot: external().set(facts.metadataWrites, { state: 'refused', nodes: [], failed: 0 }),
      findings: [{ message: 'store-unhealthy', targets: ['cluster'] }],
    },
    {
      name: 'a store that refuses writes',
      snapshot: external().set(facts.metadataWrites, { state: 'refused', nodes: ['N1'], failed: 4 }),
      findings: [{ message: 'writes-refused', targets: ['cluster'], data: { nodes: ['N1'], failed: 4 } }],
    },
  ],
  unknown: [
    {
      name: 'failures that were not read again',
      snapshot: external().lose(facts.metadataWrites, 'cluster', 'RP6007'),
      targets: ['cluster'],
    },
  ],
  skipped: [
    { name: 'the store of Restate', snapshot: clusterBuilder() },
    { name: 'a snapshot of an older version', snapshot: external().forget(facts.metadataWrites) },
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
  ],
})
