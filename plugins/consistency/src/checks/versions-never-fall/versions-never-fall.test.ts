import { facts, type MetadataDigest } from '@restate-preflight/core'
import { clusterBuilder, testTime } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { after } from '../../../test/compared.ts'
import { storedAt } from '../../../test/deployed.ts'
import { versionsNeverFall } from './versions-never-fall.ts'
import { aged, readAfter, runs } from '../../../test/runs.ts'

const stored = (changes: Partial<MetadataDigest>, key = 'bifrost_config') =>
  clusterBuilder().change(facts.stored, (digest) => (digest === null ? null : { ...digest, ...changes }), key)

const deployed = (version: number | null) =>
  clusterBuilder().set(facts.stored, version === null ? null : storedAt(version), 'schema_registry')

const at = (version: number) => stored({ version, bodyVersion: version })

const restored = [at(9), readAfter(600, aged(at(6), 60))] as const
const wentBack = [
  {
    message: 'went-back' as const,
    targets: ['bifrost_config'],
    data: { losses: 'Lower versions: bifrost_config 9 → 6' },
  },
]

checkTester(versionsNeverFall, {
  passes: [
    {
      name: 'a restore that was first reported a day ago',
      snapshot: runs(...restored, readAfter(87_000, aged(at(7), 86_460))),
    },
    { name: 'a restart of all nodes', snapshot: runs(at(9), readAfter(600, aged(at(9), 60))) },
    { name: 'unchanged versions', snapshot: after(clusterBuilder(), clusterBuilder()) },
    { name: 'a version that increased', snapshot: after(clusterBuilder(), at(9)) },
    { name: 'the first deployment', snapshot: after(deployed(null), deployed(1)) },
    {
      name: 'a value that cannot be decoded now, in an envelope of the same version',
      snapshot: after(clusterBuilder(), stored({ bodyVersion: null, digest: null })),
    },
  ],
  finds: [
    { name: 'a restore', snapshot: runs(...restored), findings: wentBack },
    {
      name: 'it until the day has passed, also after the version has caught up',
      snapshot: runs(...restored, readAfter(86_900, aged(at(12), 86_360))),
      findings: wentBack,
    },
    {
      name: 'it after a run that saw the new processes, but could not read the key',
      snapshot: runs(
        at(9),
        readAfter(550, aged(at(6), 10).lose(facts.stored, 'bifrost_config', 'RP4011')),
        restored[1],
      ),
      findings: wentBack,
    },
    {
      name: 'a restore that 0.1.6 has recorded, because no node has the version',
      snapshot: runs(
        after(at(9), at(6), { metadata: { versions: { bifrost_config: 9 }, features: null, policies: {} } }),
        at(6),
      ),
      findings: [
        {
          message: 'went-back',
          targets: ['bifrost_config'],
          data: { since: 'the earlier values were seen' },
        },
      ],
    },
    {
      name: 'a lower version, not a restore, while one process still runs',
      snapshot: runs(at(9), aged(at(6), 60, ['N1', 'N2'])),
      findings: [{ message: 'version-fell', targets: ['bifrost_config'] }],
    },
    {
      name: 'a version that decreased, with the node through which it was read',
      snapshot: after(at(9), clusterBuilder()),
      findings: [
        {
          message: 'version-fell',
          targets: ['bifrost_config'],
          magnitude: 4,
          follows: ['consistency/cache-not-ahead bifrost_config'],
          data: { before: 9, after: 5, node: 'N1', earlierAt: testTime },
        },
      ],
    },
    {
      name: 'an envelope with an older version than its value, which is the cause',
      snapshot: after(clusterBuilder(), stored({ version: 3 })),
      findings: [
        {
          message: 'version-fell',
          targets: ['bifrost_config'],
          follows: ['consistency/envelope-version-matches-body bifrost_config'],
          data: { before: 5, after: 3 },
        },
      ],
    },
    {
      name: 'an envelope whose version decreased around a value that cannot be decoded',
      snapshot: after(clusterBuilder(), stored({ version: 1, bodyVersion: null, digest: null })),
      findings: [
        {
          message: 'version-fell',
          targets: ['bifrost_config'],
          follows: ['consistency/cache-not-ahead bifrost_config'],
          data: { after: 1 },
        },
      ],
    },
    {
      name: 'a version that is lower than in the snapshot before the earlier one',
      snapshot: after(after(at(9), at(7)), at(8)),
      findings: [{ message: 'version-fell', targets: ['bifrost_config'], data: { before: 9, after: 8 } }],
    },
    {
      name: 'the epoch of a partition that was deleted',
      snapshot: after(clusterBuilder(), clusterBuilder().set(facts.stored, null, 'pp_epoch_2')),
      findings: [{ message: 'key-gone', targets: ['pp_epoch_2'], data: { key: 'pp_epoch_2', before: 5 } }],
    },
    {
      name: 'an epoch that was lost in a restore, which is the cause',
      snapshot: after(at(9), clusterBuilder().set(facts.stored, null, 'pp_epoch_2')),
      findings: [
        { message: 'version-fell', targets: ['bifrost_config'] },
        {
          message: 'key-gone',
          targets: ['pp_epoch_2'],
          follows: [
            'consistency/cache-not-ahead bifrost_config',
            'consistency/partition-has-epoch pp_epoch_2',
          ],
        },
      ],
    },
    {
      name: 'lost deployments',
      snapshot: after(deployed(7), deployed(2)),
      findings: [{ message: 'version-fell', targets: ['schema_registry'], data: { before: 7, after: 2 } }],
    },
    {
      name: 'deployments that were all deleted',
      snapshot: after(deployed(7), deployed(null)),
      findings: [{ message: 'key-gone', targets: ['schema_registry'], data: { before: 7 } }],
    },
  ],
  unknown: [
    {
      name: 'a key that cannot be read',
      snapshot: after(clusterBuilder(), clusterBuilder().lose(facts.stored, 'pp_epoch_0', 'RP4011')),
      targets: ['pp_epoch_0'],
    },
  ],
  skipped: [
    { name: 'a snapshot without an earlier one', snapshot: clusterBuilder() },
    {
      name: 'an earlier snapshot of an older version',
      snapshot: clusterBuilder().set(facts.earlierSnapshot, {
        takenAt: testTime,
        state: 'serving',
        reached: 2,
        fingerprint: null,
        nodes: [],
      }),
    },
    {
      name: 'another cluster',
      snapshot: after(at(9), clusterBuilder(), { fingerprint: '7' }),
    },
  ],
})
