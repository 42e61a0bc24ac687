import { facts, nodeKey } from '@restate-preflight/core'
import type { NodeSettings, RegisteredNode } from '@restate-preflight/core/model'
import { clusterBuilder, unprovisionedBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { settingsAgree } from './settings-agree.ts'

const cluster = (nodes = 3) => clusterBuilder({ nodes })

const set = (node: string, changes: NodeSettings, builder: ClusterBuilder = cluster()): ClusterBuilder =>
  builder.change(facts.settings, (settings) => ({ ...settings, ...changes }), node)

const register = (
  id: number,
  changes: Partial<RegisteredNode>,
  builder: ClusterBuilder = cluster(),
): ClusterBuilder =>
  builder.change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => (node.id === id ? { ...node, ...changes } : node)),
  }))

const withoutSettings = (builder: ClusterBuilder, ids = [1, 2, 3]): ClusterBuilder => {
  for (const id of ids) builder.lose(facts.settings, nodeKey(id), 'RP3002')
  return builder
}

const listing = (ofFirst: string): ClusterBuilder =>
  ['N1', 'N2', 'N3'].reduce(
    (builder, node) =>
      set(node, { 'metadata-client.addresses': node === 'N1' ? ofFirst : 'http:#1 http:#2' }, builder),
    cluster(),
  )

/** Four nodes, of which the last two have another bucket. */
const inRegions = (locations: readonly string[], changes: NodeSettings = {}): ClusterBuilder => {
  const builder = cluster(4)
  for (const [index, location] of locations.entries()) {
    const own = {
      'worker.snapshots.destination': index < 2 ? 's3:#1' : 's3:#2',
      'worker.trim-delay-interval': '15m',
    }
    set(
      nodeKey(index + 1),
      index === 3 ? { ...own, ...changes } : own,
      register(index + 1, { location }, builder),
    )
  }
  return builder
}

/** Restate's layout for Fargate: two admins with the defaults for provisioning, and three workers without them. */
const onFargate = (): ClusterBuilder => {
  const builder = cluster(5)
  const defaults = { 'default-replication': '{zone: 2}', 'default-num-partitions': '128' }
  for (const id of [1, 2])
    set(nodeKey(id), defaults, register(id, { roles: ['admin', 'http-ingress'] }, builder))
  for (const id of [3, 4, 5]) register(id, { roles: ['log-server', 'worker'] }, builder)
  return builder
}

const regions = ['east.a', 'east.b', 'west.a', 'west.a']
const differing = (...nodes: readonly string[]) =>
  nodes.map((node) => ({ message: 'differs', severity: 'high', targets: [node] }) as const)

checkTester(settingsAgree, {
  passes: [
    { name: 'nodes with the same settings', snapshot: cluster() },
    { name: 'defaults for provisioning that only the admins set', snapshot: onFargate() },
    { name: 'the first node of a cluster that has grown', snapshot: listing('') },
    { name: 'a shorter list of the same metadata servers', snapshot: listing('http:#1') },
    {
      name: 'a setting that one version formats differently',
      snapshot: [3, 4].reduce(
        (builder, id) =>
          set(
            `N${id}`,
            { 'gossip-tick-interval': '0.1s' },
            register(id, { binaryVersion: '1.7.2' }, builder),
          ),
        cluster(4),
      ),
    },
    {
      name: 'workers that agree, next to a node that is not a worker',
      snapshot: set(
        'N3',
        { 'worker.durability-mode': 'none' },
        register(3, { roles: ['admin', 'metadata-server'] }),
      ),
    },
    {
      name: 'a node that is neither ingress nor worker, without a flag of the others',
      snapshot: ['N1', 'N2'].reduce(
        (builder, node) => set(node, { 'experimental-enable-vqueues': 'true' }, builder),
        register(3, { roles: ['admin', 'log-server', 'metadata-server'] }),
      ),
    },
    { name: 'the other nodes if one is down', snapshot: cluster().down('N3') },
    {
      name: 'a setting that is not set, and one that is absent',
      snapshot: set('N2', { 'worker.snapshots.destination': null }),
    },
  ],
  finds: [
    {
      name: 'a bucket for each region, as a note with the shortest delay',
      snapshot: inRegions(regions, { 'worker.trim-delay-interval': '1m 30s' }),
      findings: ['N1', 'N2', 'N3', 'N4'].map((node) => ({
        message: 'bucket-per-region',
        severity: 'info',
        targets: [node],
        data: { regions: ['east', 'west'], delay: '90s' },
      })),
    },
    {
      name: 'a bucket for each region, if a worker trims without a delay',
      snapshot: inRegions(regions, { 'worker.trim-delay-interval': null }),
      findings: differing('N3', 'N4'),
    },
    {
      name: 'a region whose only worker has no destination',
      snapshot: inRegions(['east', 'east', 'west', 'north'], { 'worker.snapshots.destination': null }),
      findings: differing('N3', 'N4'),
    },
    {
      name: 'two buckets in one region, with one sentence for both nodes',
      snapshot: inRegions(['east.a', 'east.a', 'east.b', 'east.b']),
      findings: differing('N3', 'N4').map((finding) => ({
        ...finding,
        data: {
          difference:
            'worker.snapshots.destination is s3:#2 on n3 (N3) and n4 (N4), but s3:#1 on n1 (N1) and n2 (N2)',
        },
      })),
    },
    {
      name: 'a second bucket on workers without a region',
      snapshot: inRegions(['east', 'east', '', '']),
      findings: differing('N3', 'N4'),
    },
    {
      name: 'a list of other metadata servers',
      snapshot: listing('http:#9'),
      findings: [{ message: 'differs', targets: ['N1'], severity: 'low' }],
    },
    {
      name: 'a setting that may be about to change on all nodes, with other advice',
      snapshot: set('N2', { 'worker.snapshots.destination': 's3:#000000000001' }).change(
        facts.ident,
        (ident) => ({ ...ident, ageSeconds: 60 }),
        'N2',
      ),
      findings: [{ message: 'differs', severity: 'high', targets: ['N2'], commands: [] }],
    },
    {
      name: 'a node with a different gossip interval',
      snapshot: set('N2', { 'gossip-tick-interval': '200ms' }),
      findings: [
        {
          message: 'differs',
          severity: 'medium',
          targets: ['N2'],
          data: {
            node: 'N2',
            setting: 'gossip-tick-interval',
            difference: 'gossip-tick-interval is 200ms on n2 (N2), but 100ms on n1 (N1) and n3 (N3)',
          },
        },
      ],
    },
    {
      name: 'different and missing snapshot destinations',
      snapshot: set(
        'N1',
        { 'worker.snapshots.destination': 's3:#000000000001' },
        set('N2', { 'worker.snapshots.destination': 's3:#000000000001' }),
      ),
      findings: [
        {
          message: 'differs',
          severity: 'high',
          targets: ['N3'],
          data: {
            difference:
              'worker.snapshots.destination is not set on n3 (N3), but s3:#000000000001 on n1 (N1) and n2 (N2)',
          },
        },
      ],
    },
    {
      name: 'a single node that moves its partitions to vqueues',
      snapshot: set('N2', { 'experimental-enable-vqueues': 'true' }),
      findings: [
        {
          message: 'differs',
          severity: 'high',
          targets: ['N2'],
          data: {
            difference: 'experimental-enable-vqueues is true on n2 (N2), but not set on n1 (N1) and n3 (N3)',
          },
        },
      ],
    },
    {
      name: 'an ingress node without a flag of the workers',
      snapshot: ['N1', 'N2'].reduce(
        (builder, node) => set(node, { 'experimental-enable-vqueues': 'true' }, builder),
        register(3, { roles: ['http-ingress'] }),
      ),
      findings: [
        {
          message: 'differs',
          severity: 'high',
          targets: ['N3'],
          data: {
            difference: 'experimental-enable-vqueues is not set on n3 (N3), but true on n1 (N1) and n2 (N2)',
          },
        },
      ],
    },
    {
      name: 'a node with a different keep-alive interval',
      snapshot: set('N3', { 'networking.http2-keep-alive-interval': '20s' }),
      findings: [
        {
          message: 'differs',
          severity: 'low',
          targets: ['N3'],
          data: {
            difference:
              'networking.http2-keep-alive-interval is 20s on n3 (N3), but 1s on n1 (N1) and n2 (N2)',
          },
        },
      ],
    },
    {
      name: 'one of two nodes, with the values of both',
      snapshot: set('N2', { 'default-replication': '2' }, cluster(2)),
      findings: [
        {
          message: 'differs',
          severity: 'low',
          targets: ['N2'],
          data: { node: 'N2', difference: 'default-replication is 2 on n2 (N2), but 1 on n1 (N1)' },
        },
      ],
    },
    {
      name: 'an admin with other defaults for provisioning than the other admin',
      snapshot: set('N2', { 'default-replication': '1' }, onFargate()),
      findings: [
        {
          message: 'differs',
          severity: 'low',
          targets: ['N2'],
          data: { difference: 'default-replication is 1 on n2 (N2), but {zone: 2} on n1 (N1)' },
        },
      ],
    },
    {
      name: 'each setting separately',
      snapshot: set('N1', { 'tls.mode': 'require', 'cluster-name': 'shop' }),
      findings: [
        {
          message: 'differs',
          targets: ['N1'],
          data: {
            setting: 'cluster-name',
            difference: 'cluster-name is shop on n1 (N1), but test on n2 (N2) and n3 (N3)',
          },
        },
        {
          message: 'differs',
          targets: ['N1'],
          data: {
            setting: 'tls.mode',
            difference: 'tls.mode is require on n1 (N1), but not set on n2 (N2) and n3 (N3)',
          },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'a node that did not report its settings',
      snapshot: withoutSettings(cluster(), [2]),
      targets: ['N2'],
    },
    {
      name: 'a cluster that does not report its settings',
      snapshot: withoutSettings(cluster()),
      targets: ['N1', 'N2', 'N3'],
    },
    {
      name: 'a node without another one to compare with',
      snapshot: withoutSettings(cluster(), [1, 2]),
      targets: ['N1', 'N2', 'N3'],
    },
  ],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    { name: 'a single node', snapshot: cluster(1) },
    {
      name: 'a node that does not report its settings because of its version',
      snapshot: register(2, { binaryVersion: '1.6.2' }),
      targets: ['N2'],
    },
    {
      name: 'nodes that all run different versions',
      snapshot: register(1, { binaryVersion: '1.7.2' }, register(2, { binaryVersion: '1.7.10' })),
    },
  ],
})
