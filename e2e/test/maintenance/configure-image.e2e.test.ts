// @module-tag depth
/** The truth is whether the server of the image starts on the data of the node. */
import { rm, writeFile } from 'node:fs/promises'
import { lacksServer, type LocalCluster, serverBinary, startCluster } from '@restate-preflight/local-cluster'
import { expect, it } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'

const askAbout = async (cluster: LocalCluster, tag: string): Promise<string> => {
  const file = fixture('image.yaml')
  await writeFile(
    file,
    `kind: StatefulSet
spec:
  template:
    spec:
      containers:
        - image: restatedev/restate:${tag}
          env:
            - { name: RESTATE_CLUSTER_NAME, value: shop }
            - { name: RESTATE_NODE_NAME, value: n1 }
`,
  )
  const { address, version } = cluster.node('n1')
  const flags = ['-s', address, '--server', serverBinary(version), '--accept', 'base-dir']
  const { exitCode, stdout } = await preflight(['can-i', 'configure', file, ...flags])
  return `exit ${exitCode}: ${stdout}`.replaceAll(/\s+/g, ' ')
}

// Skipped only if this platform has no build of the old server, and never with CI=true.
it.skipIf(lacksServer('1.5.3'))('can-i configure judges the version of an image', async () => {
  await using cluster = await startCluster({
    driver: 'processes',
    nodes: 1,
    version: '1.7.12',
    clusterName: 'shop',
  })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const node = cluster.node('n1')
  expect(await askAbout(cluster, '1.8.1')).toMatch(/^exit 0: .*plan upgrade --to 1\.8\.1/)
  await node.kill()
  await node.start({ version: '1.8.1' })
  await cluster.waitUntilServing({ settled: false })

  for (const tag of ['1.8', '1.8.1', 'latest']) expect(await askAbout(cluster, tag)).toMatch(/^exit 0: /)
  expect(await askAbout(cluster, '1.5')).toMatch(/^exit 5: .*image\.yaml:6: .* already runs 1\.8\.1/)
  await node.kill()
  await expect(node.start({ version: '1.5.3' })).rejects.toThrow('its process exited with 1')

  // The server can exit before it has logged why. Without the data, the same start works.
  await rm(node.dataDir, { recursive: true })
  await expect(node.start({ version: '1.5.3' })).resolves.toBeUndefined()
})
