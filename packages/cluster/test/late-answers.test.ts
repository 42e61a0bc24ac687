import { facts, valuesOf } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { clusterAt, gists } from './support/collecting.ts'
import { fakeCluster } from './support/fake-node.ts'

describe.each([
  ['all nodes', false],
  ['one node', true],
])('the order in which answers of %s arrive does not change what is read', (_, singleAddress) => {
  it.each([
    'GetIdent',
    'Status',
    'GetClusterState',
    'GetMetadata NODES_CONFIGURATION',
    'Get nodes_config',
    'direct Get partition_table',
  ])('%s is last', async (question) => {
    await using cluster = await fakeCluster()
    await using opened = clusterAt([cluster.nodes[0]!.address], { singleAddress })
    const usual = await opened.collect()
    for (const node of cluster.nodes) node.behave(question, 'late')
    const late = await opened.collect()
    expect(gists(late)).toEqual(gists(usual))
    expect(valuesOf(late, facts.epoch).size).toBeGreaterThan(0)
  })
})
