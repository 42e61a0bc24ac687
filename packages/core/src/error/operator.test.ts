import { expect, it } from 'vitest'
import { errorRecord } from './index.ts'
import { actionsFor } from './meaning.ts'

it.each([
  ['RP2103', 'http://restate-cluster:5122', true],
  ['RP2103', 'http://restate-0.restate-cluster.restate.svc:5122/', true],
  ['RP2103', 'http://my-restate-cluster:5122', false],
  ['RP2101', 'http://restate-cluster:5122', false],
] as const)('the first step for %s at %s names the network peers: %s', (code, target, isNamed) => {
  expect(actionsFor(errorRecord(code, { target }))[0]?.text.includes('networkPeers')).toBe(isNamed)
})
