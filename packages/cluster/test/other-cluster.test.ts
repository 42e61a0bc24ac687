import { facts } from '@restate-preflight/core'
import { actionText, factOf, lifecycleOf } from '@restate-preflight/core/host'
import { simulate } from '@restate-preflight/testkit/simulation'
import { rpcs } from '@restate-preflight/wire'
import { expect, it, vi } from 'vitest'
import { parseAddressMap } from '../src/index.ts'
import { clusterAt, nodeGists } from './support/collecting.ts'

const getIdent = rpcs.getIdent.path

it.each([
  ['of another name', 'other', 'the cluster "other"'],
  ['of the same name', 'simulated', 'another cluster with the same name "simulated"'],
])(
  'a cluster %s that took over the address of a node is named, and its peers are not asked',
  async (_, clusterName, named) => {
    await using cluster = await simulate()
    await using other = await simulate({ seed: 2, clusterName })
    const n3 = cluster.node('n3')
    await cluster.kill('n3')
    await cluster.advance(3_000)
    const [taker = ''] = other.addresses
    const addressMap = parseAddressMap({ [n3.address]: taker })
    const everyAddress = [n3.address, ...cluster.addresses.slice(0, 2)]
    for (const given of [cluster.addresses.slice(0, 1), everyAddress]) {
      const before = other.asked().get(getIdent) ?? 0
      await using opened = clusterAt(given, { addressMap })
      const snapshot = await opened.collect()
      expect(snapshot.nodes.map(({ name }) => name).toSorted()).toEqual(['n1', 'n2', 'n3'])
      expect(nodeGists(snapshot)[`N${n3.id}`]).toBe('RP4009')
      const ident = factOf(snapshot, facts.ident, `N${n3.id}`)
      expect(ident.status === 'unavailable' && ident.error.message).toContain(
        `${n3.address} belongs to ${named}`,
      )
      const { state, nextSteps } = lifecycleOf(snapshot)
      expect(state).toBe('degraded')
      expect(nextSteps.map(actionText).join()).toContain('do not change the other node')
      // Its peers are only asked if its address was given, before it is known which cluster it belongs to.
      const after = other.asked().get(getIdent) ?? 0
      if (given.length === 1) expect(after - before).toBe(1)
    }
  },
)

it('a cluster that took over the address of a node provides no facts, even if it answers first', async () => {
  await using cluster = await simulate()
  await using other = await simulate({ nodes: 1, seed: 2 })
  const [n1 = '', n2 = '', n3 = ''] = cluster.addresses
  await using opened = clusterAt([n1, n3, n2], {
    addressMap: parseAddressMap({ [n3]: other.addresses[0] ?? '' }),
  })
  await cluster.hang('n1')
  await cluster.hang('n2')
  const needs = [
    ...[facts.stored, facts.epoch, facts.trimPoint],
    ...[facts.partitionTable, facts.cachedPartitionTable],
  ].map(({ id }) => id)
  const collecting = opened.collect({ needs: new Set(needs) })
  // Five keys and the epochs of four partitions.
  const readFromOther = () =>
    [rpcs.proxyGet, rpcs.metadataServerGet].reduce((sum, { path }) => sum + (other.asked().get(path) ?? 0), 0)
  await vi.waitFor(() => expect(readFromOther()).toBeGreaterThanOrEqual(9), 2_000)
  await cluster.resume('n1')
  await cluster.resume('n2')
  const snapshot = await collecting
  const fromOther = Object.entries(snapshot.facts).flatMap(([id, bySubject]) =>
    Object.entries(bySubject).flatMap(([subject, fact]) =>
      fact.status === 'collected' && fact.node === n3 ? [`${id} ${subject}`] : [],
    ),
  )
  expect(fromOther).toEqual([])
  expect(factOf(snapshot, facts.partitionTable, 'cluster').status).toBe('collected')
  expect(factOf(snapshot, facts.epoch, '0').status).toBe('unavailable')
  // It was calculated from the log segments of the other cluster.
  expect(factOf(snapshot, facts.trimPoint, '0').status).toBe('unavailable')
})
