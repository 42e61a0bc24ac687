import { facts, valueOf } from '@restate-preflight/core'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import { openCluster, parseAddresses } from '../src/index.ts'

it('downloads a large registry only after it has changed', { timeout: 240_000 }, async () => {
  await using cluster = await startCluster({ driver: 'processes', nodes: 1 })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  await using reader = openCluster({ addresses: parseAddresses(cluster.addresses) })
  const largeValues = new Map()
  const read = async () => {
    const snapshot = await reader.collect({
      needs: new Set([facts.stored.id, facts.cachedRegistry.id]),
      largeValues,
    })
    const { version, bytes = 0 } = valueOf(snapshot, facts.stored, 'schema_registry') ?? {}
    const cached = valueOf(snapshot, facts.cachedRegistry, 'N1')?.version
    return { version, cached, isDownloaded: snapshot.cost.bytesReceived > bytes }
  }

  for (const name of ['A', 'B']) {
    await using endpoint = await serveServices([
      service({ name, metadata: { notes: name.repeat(100_000) }, handlers: { run: async () => 1 } }),
    ])
    await developerAt(cluster.node('n1')).register(endpoint)
    const version = (await cluster.getMetadata('schema_registry'))?.version
    expect([await read(), await read()]).toEqual([
      { version, cached: version, isDownloaded: true },
      { version, cached: version, isDownloaded: false },
    ])
  }
})
