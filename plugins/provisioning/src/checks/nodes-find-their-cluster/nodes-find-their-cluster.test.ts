import { errorRecord, facts, type Snapshot } from '@restate-preflight/core'
import { addressOf, clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { nodesFindTheirCluster } from './nodes-find-their-cluster.ts'

const orphan = addressOf(9)
const withOrphan = () => clusterBuilder().waiting(9)
const joining = (ageSeconds: number) =>
  withOrphan()
    .set(
      facts.linearizableRead,
      { version: 5, clusterFingerprint: '12345678901234567891', tookMs: 3 },
      orphan,
    )
    .change(facts.ident, (ident) => ({ ...ident, ageSeconds }), orphan)

const own = 'http://[::1]:5122'
const cutOffFromItself = (): Snapshot => {
  const snapshot = unprovisionedBuilder()
    .change(facts.ident, (ident) => ({ ...ident, advertisedAddresses: [`${own}/`] }), addressOf(1))
    .build()
  const error = { ...errorRecord('RP4011'), peer: own }
  const read = {
    status: 'unavailable',
    error,
    askedAt: snapshot.takenAt,
    gaveUpAt: snapshot.endedAt,
  } as const
  const { id } = facts.linearizableRead
  return { ...snapshot, facts: { ...snapshot.facts, [id]: { ...snapshot.facts[id], [addressOf(1)]: read } } }
}

checkTester(nodesFindTheirCluster, {
  passes: [
    { name: 'a cluster whose nodes have joined', snapshot: clusterBuilder() },
    {
      name: 'a node that has had no time to join',
      snapshot: withOrphan().change(facts.ident, (ident) => ({ ...ident, ageSeconds: 2 }), orphan),
    },
    {
      name: 'a node that reads the metadata of the cluster and is about to join',
      snapshot: joining(20),
    },
    {
      name: 'a registered node that has not joined again, which another check reports',
      snapshot: clusterBuilder().change(
        facts.ident,
        (ident) => ({ ...ident, nodeId: null, status: 'starting-up' as const, ageSeconds: 200 }),
        'N3',
      ),
    },
  ],
  finds: [
    {
      name: 'a node that has been about to join for minutes',
      snapshot: joining(200),
      findings: [{ message: 'not-joining', severity: 'high', targets: [orphan] }],
    },
    {
      name: 'a node that cannot connect to its own address',
      snapshot: cutOffFromItself(),
      findings: [{ message: 'own-address', targets: [addressOf(1)] }],
    },
    {
      name: 'a node that waits next to its cluster',
      snapshot: withOrphan(),
      findings: [
        {
          message: 'orphan',
          targets: [orphan],
          data: {
            node: orphan,
            cluster: 'test',
            joined: 'N1',
            address: addressOf(1),
            answer: 'metadata store not provisioned here',
          },
        },
      ],
    },
    {
      name: 'an orphan while another node of the cluster is down',
      snapshot: withOrphan().down('N1'),
      findings: [{ message: 'orphan', targets: [orphan], data: { joined: 'N2', address: addressOf(2) } }],
    },
    {
      name: 'a waiting node whose own store is empty',
      snapshot: withOrphan().set(
        facts.linearizableRead,
        { version: null, clusterFingerprint: null, tookMs: 3 },
        orphan,
      ),
      findings: [{ message: 'orphan', targets: [orphan], data: { answer: 'the key is absent' } }],
    },
  ],
  unknown: [
    { name: 'a node that is down', snapshot: clusterBuilder().down('N2'), targets: ['N2'] },
    {
      name: 'a waiting node of a cluster whose nodes do not answer',
      snapshot: clusterBuilder({ nodes: 1 }).down('N1').waiting(9),
      targets: ['N1', orphan],
    },
  ],
  skipped: [{ name: 'nodes of a cluster that was never provisioned', snapshot: unprovisionedBuilder() }],
})
