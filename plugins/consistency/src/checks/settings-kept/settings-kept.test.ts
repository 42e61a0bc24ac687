import { facts } from '@restate-preflight/core'
import type { NodeSettings } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { registered } from '../../../test/compared.ts'
import { settingsKept } from './settings-kept.ts'

/** A cluster whose second node has this version and these settings. */
const cluster = (version: string, changes: NodeSettings = {}): ClusterBuilder =>
  registered(clusterBuilder(), {}, { 2: version }).change(
    facts.settings,
    (settings) => ({ ...settings, ...changes }),
    'N2',
  )

checkTester(settingsKept, {
  passes: [
    { name: 'an upgrade with the same settings', previous: cluster('1.7.12'), snapshot: cluster('1.8.1') },
    {
      name: 'names and places of a redacted snapshot',
      previous: cluster('1.7.12', {
        'cluster-name': 'c-3dd37c9ba2f0',
        'metadata-client.addresses': 'x-09a0',
      }),
      snapshot: cluster('1.8.1'),
    },
    {
      name: 'a setting that only has a new default',
      previous: cluster('1.7.12', { 'networking.data-stream-window-size': '2.0 MiB' }),
      snapshot: cluster('1.8.1', { 'networking.data-stream-window-size': '4.0 MiB' }),
    },
    {
      name: 'a setting that was not set before',
      previous: cluster('1.7.12', { 'worker.snapshots.destination': null }),
      snapshot: cluster('1.8.1', { 'worker.snapshots.destination': 'x-5c0f' }),
    },
  ],
  finds: [
    {
      name: 'settings that the new version ignores',
      previous: cluster('1.7.12', {
        'experimental-enable-protocol-v7': 'true',
        'worker.snapshots.num-retained': '3',
      }),
      snapshot: cluster('1.8.1', { 'worker.snapshots.num-retained': '1' }),
      findings: [
        {
          message: 'changed',
          severity: 'low',
          targets: ['N2'],
          data: {
            setting: 'experimental-enable-protocol-v7',
            before: 'true',
            after: 'not set',
            from: '1.7.12',
            to: '1.8.1',
          },
        },
        { message: 'changed', severity: 'low', targets: ['N2'], data: { before: '3', after: '1' } },
      ],
    },
    {
      name: 'a snapshot destination that the new version ignores, also in a redacted snapshot',
      previous: cluster('1.7.12', { 'worker.snapshots.destination': 'x-5c0f' }),
      snapshot: cluster('1.8.1', { 'worker.snapshots.destination': null }),
      findings: [
        {
          message: 'changed',
          targets: ['N2'],
          data: { setting: 'worker.snapshots.destination', before: 'set', after: 'not set' },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'a node that no longer reports its settings',
      previous: cluster('1.7.12'),
      snapshot: cluster('1.8.1').lose(facts.settings, 'N2', 'RP3002'),
      targets: ['N2'],
    },
  ],
  skipped: [
    {
      name: 'a setting that an operator changed without an upgrade',
      previous: cluster('1.8.1', { 'gossip-tick-interval': '200ms' }),
      snapshot: cluster('1.8.1'),
    },
    {
      name: 'an old version, which does not report its settings',
      previous: cluster('1.6.1'),
      snapshot: cluster('1.6.2'),
    },
    { name: 'without an earlier snapshot', snapshot: cluster('1.8.1') },
    {
      name: 'an earlier snapshot without settings',
      previous: cluster('1.7.12').forget(facts.settings, 'N2'),
      snapshot: cluster('1.8.1'),
    },
    {
      name: 'a node whose earlier version is unknown',
      previous: registered(clusterBuilder(), {}, { 2: null }),
      snapshot: cluster('1.8.1'),
    },
  ],
})
