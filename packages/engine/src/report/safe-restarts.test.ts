import type { Target } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { withSafeRestarts } from './safe-restarts.ts'

const restart = { action: { text: 'Restart it.' }, tasks: ['restart' as const], nodes: undefined }
const bringBack = 'Before the next step, bring n3 (N3) back. Without it, the cluster needs n1 (N1).'

it.each<[string, readonly Target[], readonly string[]]>([
  ['all nodes', [], [bringBack, 'Restart it.']],
  ['a node that runs', [{ kind: 'node', id: 'N1' }], [bringBack, 'Restart it.']],
  ['the node that is down', [{ kind: 'node', id: 'N3' }], ['Restart it.']],
])('with a node down, says what must precede a restart of %s', (_, targets, texts) => {
  const steps = withSafeRestarts([restart], clusterBuilder().down('N3').build(), targets)
  expect(steps.map(({ action }) => action.text)).toEqual(texts)
})
