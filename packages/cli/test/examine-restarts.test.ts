import { resolveSettings } from '@restate-preflight/config'
import { facts } from '@restate-preflight/core'
import { waitFor } from '@restate-preflight/engine'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { examineRestarts } from '../src/check/examine-restarts.ts'
import { replayed } from './outage-clusters.ts'

it.each([
  ['advises the restart of a node that hangs', 1, {}, /Restart it/],
  [
    'advises it if the configuration disables the check',
    2,
    { checks: { 'consistency/generation-current': 'off' as const } },
    /Restart it/,
  ],
  [
    'forbids it if nodes_config has lost a generation',
    2,
    {},
    /^Do not restart any node [^\n]*\nKeep all nodes running[^\n]*$/,
  ],
])('a wait that has failed %s', async (_, generation, config, advice) => {
  const loaded = { config, file: null, directory: '.', origin: 'none', source: null } as const
  const settings = resolveSettings({ flags: {}, env: {}, config: loaded })
  const snapshot = clusterBuilder()
    .change(facts.ident, (ident) => ({ ...ident, nodeId: { id: 1, generation } }), 'N1')
    .down('N3', 'RP3001')
    .build()
  const { cluster } = await waitFor({
    ...replayed(snapshot, 1_000),
    conditions: [{ kind: 'state', word: 'serving' }],
    holdMs: 0,
    examine: (read) => examineRestarts(read, loaded, settings),
  })
  expect(cluster.nextSteps.map(({ text }) => text).join('\n')).toMatch(advice)
})
