import { facts, nodeKey } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { registered } from '../../../test/compared.ts'
import { downgradePossible } from './downgrade-possible.ts'

/** A cluster with this version, whose partitions use these features. */
const running = (version: string, enabledFeatures: readonly string[]): ClusterBuilder => {
  const builder = registered(clusterBuilder(), {}, { 1: version, 2: version, 3: version })
  for (const id of [1, 2, 3])
    builder.change(
      facts.clusterState,
      (view) => ({
        ...view,
        nodes: view.nodes.map((node) =>
          node.state === 'dead'
            ? node
            : { ...node, partitions: node.partitions.map((replica) => ({ ...replica, enabledFeatures })) },
        ),
      }),
      nodeKey(id),
    )
  return builder
}

checkTester(downgradePossible, {
  passes: [
    {
      name: 'a cluster that was upgraded and has enabled nothing new',
      snapshot: registered(running('1.7.12', ['journal_v2']), { features: [] }),
    },
  ],
  finds: [
    {
      name: 'partitions that the previous version only runs with a setting',
      snapshot: running('1.8.1', ['journal_v2', 'vqueues', 'unique_random_seeds']),
      findings: [
        {
          message: 'needs-settings',
          severity: 'info',
          targets: ['cluster'],
          data: { previous: '1.7.3', minor: '1.8', settings: ['experimental-enable-vqueues'] },
        },
      ],
    },
    {
      name: 'options of 1.8 that end the way back',
      snapshot: running('1.8.1', ['vqueues', 'preflight_signal_recording']).change(
        facts.settings,
        (own) => ({ ...own, 'experimental-enable-schema-bilrost-encoding': 'true' }),
        'N2',
      ),
      findings: [
        {
          message: 'needs-newer',
          targets: ['cluster'],
          data: {
            previous: '1.7.3',
            oldest: '1.8.1',
            features: ['experimental-enable-schema-bilrost-encoding', 'preflight_signal_recording'],
          },
        },
      ],
    },
    {
      name: 'a setting that moves all state to tables that the previous version does not read',
      snapshot: registered(running('1.7.12', ['journal_v2']), { features: [] }).change(
        facts.settings,
        (own) => ({ ...own, 'experimental-enable-scoped-state-table-migration': 'true' }),
        'N2',
      ),
      findings: [
        {
          message: 'needs-newer',
          targets: ['cluster'],
          data: {
            previous: '1.6.0',
            oldest: '1.7.0',
            features: ['experimental-enable-scoped-state-table-migration'],
          },
        },
      ],
    },
    {
      name: 'partitions that only run with later patches of the previous version',
      snapshot: running('1.8.1', ['vqueues_skip_completed']),
      findings: [
        {
          message: 'needs-newer',
          targets: ['cluster'],
          data: { previous: '1.7.3', oldest: '1.7.5', features: ['vqueues_skip_completed'] },
        },
      ],
    },
    {
      name: 'features of partitions and of the cluster that the previous version does not know',
      snapshot: running('1.7.12', ['vqueues_skip_completed', 'journal_v2', 'vqueues']),
      findings: [
        {
          message: 'needs-newer',
          targets: ['cluster'],
          data: {
            previous: '1.6.0',
            oldest: '1.7.5',
            features: ['controlled-idempotent-sharding', 'vqueues', 'vqueues_skip_completed'],
          },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'a node that does not report whether its tables were migrated',
      snapshot: registered(running('1.7.12', ['journal_v2']), { features: [] }).lose(facts.settings, 'N2'),
      targets: ['cluster'],
    },
    {
      name: 'a node that may store its partitions where the previous version does not look for them',
      snapshot: registered(running('1.7.12', ['journal_v2']), { features: [] }).change(
        facts.settings,
        (own) => ({ ...own, 'worker.use-multi-db-layout': 'true' }),
        'N2',
      ),
      targets: ['cluster'],
    },
    {
      name: 'servers that do not report their features',
      snapshot: registered(running('1.6.2', []), { features: [] }),
      targets: ['cluster'],
    },
    {
      name: 'a version that is not in the table',
      snapshot: running('1.9.0', ['vqueues']),
      targets: ['cluster'],
    },
    {
      name: 'a feature of a later version',
      snapshot: running('1.9.0', ['time-travel']),
      targets: ['cluster'],
    },
    {
      name: 'no admin node with a view of the partitions',
      snapshot: ['N1', 'N2', 'N3'].reduce(
        (builder, node) => builder.lose(facts.clusterState, node, 'RP4004'),
        clusterBuilder(),
      ),
      targets: ['cluster'],
    },
  ],
  skipped: [
    { name: 'the first version of a major release', snapshot: running('2.0.3', []) },
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
  ],
})
