import { facts } from '@restate-preflight/core'
import type { Segment } from '@restate-preflight/core/model'
import { clusterBuilder, unprovisionedBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { spread } from '../../../test/locations.ts'
import { logsOpen } from './logs-open.ts'

const seal = (permanent: boolean): Segment => ({
  baseLsn: '40',
  index: 0,
  createdAt: null,
  loglet: { kind: 'sealed', permanent, params: {} },
})

const unreadable = (name: string): Segment => ({
  ...seal(false),
  loglet: { kind: 'unreadable', name, reason: 'expected JSON' },
})

const chain = (
  change: (chain: readonly Segment[]) => readonly Segment[],
  builder: ClusterBuilder = clusterBuilder(),
) =>
  builder.change(facts.logs, (logs) => ({
    ...logs,
    logs: logs.logs.map((log) => (log.id === 2 ? { ...log, chain: change(log.chain) } : log)),
  }))

checkTester(logsOpen, {
  passes: [{ name: 'open logs', snapshot: clusterBuilder() }],
  finds: [
    {
      name: 'a log that was closed permanently',
      snapshot: chain((own) => [...own, seal(true)]),
      findings: [{ message: 'sealed-for-good', targets: ['2'], data: { log: '2', baseLsn: '40' } }],
    },
    {
      name: 'a log that was sealed and not extended',
      snapshot: chain((own) => [...own, seal(false)]),
      findings: [{ message: 'not-reopened', severity: 'info', targets: ['2'] }],
    },
    {
      name: 'a sealed log without log servers for a new segment',
      snapshot: chain((own) => [...own, seal(false)]).change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) => ({ ...node, storageState: 'read-only' as const })),
      })),
      findings: [{ message: 'cannot-reopen', severity: 'critical', targets: ['2'] }],
    },
    {
      name: 'a sealed log that gets no new segment because of a log server without a location',
      snapshot: chain((own) => [...own, seal(false)], spread({ zone: 2 }, ['eu.a', 'eu.b', 'eu.c', ''])),
      findings: [
        {
          message: 'cannot-reopen',
          severity: 'critical',
          targets: ['2'],
          follows: ['consistency/log-servers-located N4'],
          commands: ['restate-preflight explain consistency/log-servers-located'],
        },
      ],
    },
    {
      name: 'a sealed log that gets no new segment because a region is missing',
      snapshot: chain((own) => [...own, seal(false)], spread({ region: 2 }, ['eu.a', 'eu.b', 'eu.c'])),
      findings: [
        {
          message: 'cannot-reopen',
          targets: ['2'],
          follows: ['consistency/replication-possible bifrost_config'],
          commands: ['restate-preflight check consistency/replication-possible'],
        },
      ],
    },
    {
      name: 'a seal within a chain',
      snapshot: chain((own) => [seal(false), ...own]),
      findings: [{ message: 'sealed-inside', targets: ['2'] }],
    },
    {
      name: 'a seal whose parameters cannot be read',
      snapshot: chain((own) => [...own, unreadable('sealed')]),
      findings: [{ message: 'not-reopened', severity: 'info', targets: ['2'] }],
    },
  ],
  unknown: [
    { name: 'logs that cannot be read', snapshot: clusterBuilder().lose(facts.logs), targets: ['*'] },
    {
      name: 'a log whose last segment cannot be read',
      snapshot: chain((own) => [...own, unreadable('replicated')]),
      targets: ['2'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
