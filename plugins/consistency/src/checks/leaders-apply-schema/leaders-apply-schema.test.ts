import { facts } from '@restate-preflight/core'
import {
  cachedAt,
  clusterBuilder,
  unprovisionedBuilder,
  type ClusterBuilder,
} from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { seen, stale } from '../../../test/processors.ts'
import { leadersApplySchema } from './leaders-apply-schema.ts'

const onePartition = (): ClusterBuilder => clusterBuilder({ partitions: 1 })

/** N1, which leads partition 0, has this version of the schema in its cache. */
const known = (schema: number, builder: ClusterBuilder = onePartition()): ClusterBuilder =>
  builder.change(facts.ident, cachedAt('schema_registry', schema), 'N1')

const applied = (appliedSchemaVersion: number | null, builder = onePartition()): ClusterBuilder =>
  seen(0, 1, { appliedSchemaVersion }, builder)

checkTester(leadersApplySchema, {
  passes: [
    { name: 'a cluster without deployments', snapshot: clusterBuilder() },
    { name: 'a leader with the newest schema', snapshot: known(7, applied(7)) },
    {
      name: 'a leader with a newer schema than its node had a moment earlier',
      snapshot: known(7, applied(8)),
    },
    {
      name: 'a follower that is behind',
      snapshot: seen(0, 2, { appliedSchemaVersion: 3 }, known(7, applied(7))),
    },
    {
      name: 'the other partitions if the server of one does not report its schema',
      snapshot: applied(null, clusterBuilder()),
    },
    {
      name: 'the other partitions if one has no leader',
      snapshot: seen(0, 1, { effectiveMode: 'follower' }),
    },
  ],
  finds: [
    {
      name: 'a leader that has not applied the schema of its node, once for all admins',
      snapshot: known(7, applied(6)),
      findings: [{ message: 'behind', targets: ['0', 'N1'], data: { node: 'N1:1', applied: 6, newest: 7 } }],
    },
    {
      name: 'a leader that has never applied a schema',
      snapshot: known(2, applied(0)),
      findings: [{ message: 'behind', targets: ['0', 'N1'], data: { applied: 0, newest: 2 } }],
    },
  ],
  unknown: [
    { name: 'a partition without a fresh view', snapshot: stale(), targets: ['0'] },
    {
      name: 'a leader whose node does not answer',
      snapshot: clusterBuilder({ partitions: 1 }).lose(facts.ident, 'N1', 'RP2101'),
      targets: ['0'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
