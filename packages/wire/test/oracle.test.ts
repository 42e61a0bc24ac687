import { describe, expect, it, vi } from 'vitest'
import {
  MetadataKind,
  rpcs,
  toCachedValue,
  toClusterStateView,
  toIdent,
  toMetadataServerView,
  toMetadataValue,
} from '../src/index.ts'
import { TestClient } from './client.ts'
import { decoders } from './digest.ts'
import { record, recordedKeys, startLab } from './lab.ts'
import { expectSameAsPrinted, expectSameRules } from './oracle.ts'
import { availableVersions } from '@restate-preflight/local-cluster'

describe.each(availableVersions())('on a real %s cluster', (version) => {
  it('decodes every key to the output of restatectl', { timeout: 120_000 }, async () => {
    await using cluster = await startLab(version)
    const recording = await record(cluster)
    for (const key of recordedKeys) expectSameAsPrinted(key, recording[key])
    expect(recording.rule_book !== undefined).toBe(version !== '1.6.2')
    if (recording.rule_book !== undefined) expectSameRules(recording.rule_book)

    using client = new TestClient(cluster.node('n1').address)
    const absent = await client.call(rpcs.proxyGet, { key: 'pp_epoch_4711' })
    expect(toMetadataValue(absent.value, decoders.epochMetadata)).toBeNull()

    // The cache re-encodes the stored value. Once it has caught up, body and digest are equal, but not the bytes or the order of the nodes.
    const stored = toMetadataValue(
      (await client.call(rpcs.proxyGet, { key: 'nodes_config' })).value,
      decoders.nodesConfiguration,
    )
    const read = async () =>
      toCachedValue(
        (await client.call(rpcs.getMetadata, { kind: MetadataKind.NODES_CONFIGURATION })).encoded,
        decoders.nodesConfiguration,
      )
    await vi.waitFor(async () => expect((await read()).version).toBe(stored?.version), { timeout: 20_000 })
    expect({ ...(await read()).body, order: null }).toEqual({ ...stored?.body, order: null })

    const nodeId = { id: 1, generation: 2 }
    // The status of the node, its raft group and its admin agree with the store.
    expect(toIdent(await client.call(rpcs.getIdent, {}))).toMatchObject({
      status: 'alive',
      nodeId,
      clusterName: cluster.name,
      adminStatus: 'ready',
      workerStatus: 'ready',
      logServerStatus: 'ready',
      metadataServerStatus: 'member',
    })
    expect(toMetadataServerView(await client.call(rpcs.metadataServerStatus, {}))).toMatchObject({
      status: 'member',
      configuration: { version: 1, members: { '1': expect.stringMatching(/^\d{13}$/) as string } },
      leader: 1,
    })
    const leads = {
      plannedMode: 'leader',
      effectiveMode: 'leader',
      brokenReason: null,
      lastObservedLeaderNode: nodeId,
    }
    const led = [0, 1].map((partitionId): unknown => expect.objectContaining({ partitionId, ...leads }))
    const expected = {
      refreshedAgoMs: expect.any(Number) as number,
      nodes: [{ state: 'alive', id: 1, nodeId, partitions: expect.arrayContaining(led) as unknown }],
    }
    const clusterState = async () => toClusterStateView(await client.call(rpcs.getClusterState, {}))
    await vi.waitFor(async () => expect(await clusterState()).toMatchObject(expected), { timeout: 30_000 })
  })
})
