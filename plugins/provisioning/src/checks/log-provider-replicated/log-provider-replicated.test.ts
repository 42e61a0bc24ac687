import { facts } from '@restate-preflight/core'
import type { LogProvider } from '@restate-preflight/core/model'
import { clusterBuilder, unprovisionedBuilder, withLocalLogs } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { logProviderReplicated } from './log-provider-replicated.ts'

const withProvider = (defaultProvider: LogProvider, nodes = 3) =>
  clusterBuilder({ nodes }).change(facts.logs, (logs) => ({ ...logs, defaultProvider }))

checkTester(logProviderReplicated, {
  passes: [
    { name: 'a cluster with the replicated provider', snapshot: clusterBuilder() },
    {
      name: 'local logs that the first node replicated before partitions moved',
      snapshot: withLocalLogs(clusterBuilder(), { moved: [0, 1], sequencer: 1 }),
    },
  ],
  finds: [
    {
      name: 'local logs whose partitions have not moved, as a risk',
      snapshot: withLocalLogs(clusterBuilder()),
      findings: [{ message: 'not-replicated', targets: ['cluster'] }],
    },
    {
      name: 'a partition that has moved away from its local log',
      snapshot: withLocalLogs(clusterBuilder(), { moved: [0, 1] }),
      findings: [
        {
          message: 'data-split',
          targets: ['cluster'],
          data: { partitions: ['1'], origin: ['N1'], movedTo: ['N2'] },
        },
      ],
    },
    {
      name: 'a partition that moved before the provider was changed',
      snapshot: withLocalLogs(clusterBuilder(), { moved: [0], sequencer: 3 }),
      findings: [
        { message: 'data-split', targets: ['cluster'], data: { partitions: ['0'], movedTo: ['N3'] } },
      ],
    },
    {
      name: 'two such partitions, so that a waiver for one does not cover them',
      snapshot: withLocalLogs(clusterBuilder(), { moved: [1, 2] }),
      findings: [{ message: 'data-split', targets: ['cluster'], magnitude: 2 }],
    },
    {
      name: 'the local provider on three nodes',
      snapshot: withProvider({ kind: 'local' }),
      findings: [{ message: 'not-replicated', targets: ['cluster'], data: { nodes: 3, provider: 'local' } }],
    },
    ...[1, 3].map((nodes) => ({
      name: `the in-memory provider on ${nodes} of ${nodes} nodes`,
      snapshot: withProvider({ kind: 'in-memory' }, nodes),
      findings: [
        { message: 'in-memory' as const, targets: ['cluster'], data: { copies: Math.min(nodes, 2) } },
      ],
    })),
    {
      name: 'a single log server, without advising to stop all writes',
      snapshot: withProvider({ kind: 'local' }).change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) => ({
          ...node,
          storageState: node.id === 1 ? ('read-write' as const) : ('provisioning' as const),
        })),
      })),
      findings: [{ message: 'not-replicated', targets: ['cluster'], commands: [] }],
    },
    {
      name: 'a partition that has moved away from its local log, next to a log that is not local',
      snapshot: withLocalLogs(clusterBuilder(), { moved: [1] }).change(facts.logs, (value) => ({
        ...value,
        logs: value.logs.map((log) => (log.id === 0 ? { ...log, chain: [] } : log)),
      })),
      findings: [{ message: 'data-split', data: { partitions: ['1'] } }],
    },
  ],
  unknown: [
    {
      name: 'a local log whose partition could not be read',
      snapshot: withLocalLogs(clusterBuilder(), { sequencer: 2 }).lose(facts.epoch, '1', 'RP3001'),
      targets: ['cluster'],
    },
    {
      name: 'an unknown provider',
      snapshot: withProvider({ kind: 'unknown', name: 'remote' }),
      targets: ['cluster'],
    },
    {
      name: 'a cluster whose logs could not be read',
      snapshot: clusterBuilder().lose(facts.logs, 'cluster', 'RP5001'),
      targets: ['cluster'],
    },
    {
      name: 'a cluster whose nodes_config could not be read',
      snapshot: clusterBuilder().lose(facts.nodesConfiguration),
      targets: ['cluster'],
    },
  ],
  skipped: [
    { name: 'a single node with the local provider', snapshot: withProvider({ kind: 'local' }, 1) },
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
  ],
})
