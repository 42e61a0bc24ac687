// @module-tag advice
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createAuthority, findFreePorts, startCluster } from '@restate-preflight/local-cluster'
import { counterIn } from '@restate-preflight/local-cluster/harness'
import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { askDirectly, startGuard } from '../../src/guard-process.ts'
import { createGuardedPods } from '../../src/guarded-pods.ts'
import { noKubernetes, startKubernetes } from '../../src/kubernetes.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { quantileMs, slowDisk, untilWritesTake, whyNoSlowDisk } from '../../src/slow-disk.ts'

const skip = noKubernetes ?? whyNoSlowDisk

// Skipped only without Kubernetes, strace or root, which the title shows.
it.skipIf(skip)(
  `the guard remembers a slow disk that the node no longer shows, until it is quick${skip === undefined ? '' : ` (skipped: ${skip})`}`,
  async () => {
    await using folder = await mkdtempDisposable(fixture('guard-memory-'))
    await using kubernetes = await startKubernetes(folder.path)
    await using cluster = await startCluster({
      driver: 'processes',
      nodes: [0, 1, 2].map((ordinal) => ({ name: `restate-${ordinal}` })),
    })
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing()
    await createGuardedPods(kubernetes, 'shop', cluster.addresses)
    const authority = createAuthority()
    const { cert, key } = authority.issue({ name: 'guard', hosts: ['127.0.0.1'] })
    await writeFile(join(folder.path, 'tls.crt'), cert)
    await writeFile(join(folder.path, 'tls.key'), key)
    await using counter = await counterIn(cluster)
    const weak = cluster.node('restate-2')

    const askNewGuard = async () => {
      const [port = 0] = await findFreePorts(1)
      const args = ['-n', 'shop', '--cert-dir', folder.path]
      await using _ = await startGuard(port, args, await kubernetes.run('echo $KUBECONFIG'))
      return await askDirectly(port, authority.cert, 'shop', 'restate-1')
    }
    const whileCalling = async (act: () => Promise<void>) => {
      const stopping = new AbortController()
      await Promise.all([counter.callUntil(stopping.signal), act().finally(() => stopping.abort())])
    }
    const denial = /"allowed":false.*the disk of restate-2/

    {
      await using _ = await slowDisk(weak, 700)
      await whileCalling(async () => {
        await untilWritesTake(weak, 700)
        expect(await askNewGuard()).toMatch(denial)
      })

      await expect.poll(() => quantileMs(weak, 1), eventually).toBe(0)
      const [withMemory, without] = await Promise.all([
        askNewGuard(),
        preflight(['can-i', 'stop', 'restate-1', '-s', cluster.addresses.join()]),
      ])
      expect(withMemory).toMatch(denial)
      expect(without.stdout.replaceAll(/\s+/g, ' ')).toMatch(/Yes.*restate-2.* not measured/)
    }

    await whileCalling(async () => {
      await expect.poll(() => quantileMs(weak, 0.5), eventually).toSatisfy((ms) => ms > 0 && ms < 100)
      expect(await askNewGuard()).toContain('"allowed":true')
    })
  },
)
