import { expect, it } from 'vitest'
import { statefulSet } from '../../test/guard-objects.ts'
import { cluster, nothingAnswers, scale, type Scene, verdictIn } from '../../test/guard-scenes.ts'

const messageIn = async (scene: Scene): Promise<string> => (await verdictIn(scene)).message

it('names the blocked releases and the way back, only if it denies a scale-down of the operator', async () => {
  const ownerReferences = [
    { apiVersion: 'restate.dev/v1', kind: 'RestateCluster', name: 'restate', uid: '1' },
  ]
  const change = { ...scale(3, 2), after: statefulSet(2, { ownerReferences }) }
  expect(await messageIn({ change })).toMatch(/no new service versions.*restore its `spec.compute.replicas`/)
  expect(await messageIn({ change, settings: { mode: 'warn' } })).not.toContain('RestateCluster')
  expect(await messageIn({ change: scale(3, 2) })).not.toContain('RestateCluster')
})

it('names the network peers before the overrides, only if all connections time out', async () => {
  const closed = cluster().down('N1', 'RP2103').down('N2', 'RP2103').down('N3', 'RP2103')
  expect(await messageIn({ restate: closed })).toMatch(/networkPeers.*allow-stop/)
  expect(await messageIn({ restate: nothingAnswers })).not.toContain('networkPeers')
  expect(await messageIn({ restate: cluster().down('N3', 'RP2103') })).not.toContain('networkPeers')
})
