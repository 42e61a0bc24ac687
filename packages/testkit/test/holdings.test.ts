import { findHoldings } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { clusterBuilder, type ClusterBuilder } from '../src/index.ts'
import { changeNodes, partsIn, setChain, storedOn } from './what-if-clusters.ts'

const holdingsOfN4 = (builder: ClusterBuilder) => findHoldings(partsIn(builder), new Set([4]))

it('finds the records of a node in any segment of a log', () => {
  const builder = clusterBuilder({ nodes: 4 })
  setChain(builder, 0, storedOn(1, 4), storedOn(1, 2))
  setChain(builder, 1, storedOn(1, 2), storedOn(1, 4))
  setChain(builder, 2, storedOn(1, 2), storedOn(1, 3))
  setChain(builder, 3, { kind: 'local', params: '0' }, storedOn(1, 2))
  expect(holdingsOfN4(builder)).toMatchObject({ older: ['0'], written: ['1'], onOneNode: ['3'] })
})

it('counts the vote of a standby node while the metadata servers still list it', () => {
  const builder = changeNodes(clusterBuilder({ nodes: 4 }), { 4: { metadataServerState: 'standby' } })
  expect(holdingsOfN4(builder).voting.map(({ id }) => id)).toEqual([4])
})
