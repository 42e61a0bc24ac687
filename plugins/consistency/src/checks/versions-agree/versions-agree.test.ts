import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { versionsAgree } from './versions-agree.ts'

const running = (...versions: readonly (string | null)[]) =>
  clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node, index) => ({ ...node, binaryVersion: versions[index] ?? null })),
  }))

/** All nodes were started this number of hours ago. */
const startedAgo = (hours: number, builder: ClusterBuilder): ClusterBuilder => {
  for (const node of ['N1', 'N2', 'N3'])
    builder.change(facts.ident, (ident) => ({ ...ident, ageSeconds: hours * 3_600 }), node)
  return builder
}

checkTester(versionsAgree, {
  passes: [{ name: 'the same version on all nodes', snapshot: clusterBuilder() }],
  finds: [
    {
      name: 'servers that are too old to register a version',
      snapshot: running('1.6.2'),
      findings: [{ message: 'too-old', severity: 'medium', targets: ['cluster', 'N2', 'N3'] }],
    },
    {
      name: 'an upgrade that has reached one node of three',
      snapshot: running('1.9.2', '1.10.0', '1.9.2'),
      findings: [
        {
          message: 'mixed',
          severity: 'info',
          targets: ['cluster', 'N1', 'N3'],
          magnitude: 2,
          data: { newest: '1.10.0', versions: 'n2 (N2) runs 1.10.0, n1 (N1) and n3 (N3) run 1.9.2' },
        },
      ],
    },
    {
      name: 'an upgrade that has not continued for a day',
      snapshot: startedAgo(25, running('1.7.12', '1.8.1', '1.7.12')),
      findings: [{ message: 'mixed', severity: 'low', targets: ['cluster', 'N1', 'N3'] }],
    },
    {
      name: 'an upgrade that has continued within a day',
      snapshot: startedAgo(25, running('1.7.12', '1.8.1', '1.7.12')).change(
        facts.ident,
        (ident) => ({ ...ident, ageSeconds: 3_600 }),
        'N2',
      ),
      findings: [{ message: 'mixed', severity: 'info', targets: ['cluster', 'N1', 'N3'] }],
    },
    {
      name: 'an upgrade with a node that does not answer',
      snapshot: startedAgo(25, running('1.7.12', '1.8.1', '1.7.12')).down('N3'),
      findings: [{ message: 'mixed', severity: 'info', targets: ['cluster', 'N1', 'N3'] }],
    },
    {
      name: 'versions that are two minor versions apart',
      snapshot: running('1.8.1', '1.6.2', '1.7.12'),
      findings: [
        {
          message: 'minor-skipped',
          severity: 'medium',
          targets: ['cluster', 'N3', 'N2'],
          data: {
            newest: '1.8.1',
            oldest: '1.6.2',
            versions: 'n1 (N1) runs 1.8.1, n3 (N3) runs 1.7.12, n2 (N2) runs 1.6.2',
          },
        },
      ],
    },
  ],
  unknown: [
    { name: 'a cluster in which all servers are too old', snapshot: running(), targets: ['cluster'] },
    {
      name: 'a nodes_config that cannot be read',
      snapshot: clusterBuilder().lose(facts.nodesConfiguration),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
