// @module-tag advice
import { startCluster } from '@restate-preflight/local-cluster'
import { expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { preflight } from '../../src/preflight.ts'
import { slowDisk, whyNoSlowDisk as skip } from '../../src/slow-disk.ts'

// Skipped only without strace or root, which the title shows.
it.skipIf(skip)(
  `a node that still opens its data looks hung, and the advice is to wait for it${skip === undefined ? '' : ` (skipped: ${skip})`}`,
  async () => {
    // The ID of a process is known before it opens its data. That of a container is known later.
    await using cluster = await startCluster({ nodes: 3, driver: 'processes' })
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing()
    const node = cluster.node('n3')
    const run = async (...args: string[]) =>
      (await preflight([...args, '-s', cluster.node('n1').address])).stdout.replaceAll(/\s+/g, ' ')
    await node.kill()

    const askWhileSlow = async () => {
      await vi.waitUntil(() => node.pid, { interval: 1 })
      await using _ = await slowDisk(node, 5_000)
      const waitFirst = /has just started, wait.*restart (?:restate-server|it)/isu
      await expect.poll(() => run('check', 'health/node-alive'), eventually).toMatch(/n3 \(N\d\) hangs/u)
      expect(await run('check', 'health/node-alive')).toMatch(waitFirst)
      expect(await run('status')).toMatch(waitFirst)
    }
    await Promise.all([node.start({ timeoutMs: 180_000 }), askWhileSlow()])

    await cluster.waitUntilServing()
    expect(await run('check', 'health/node-alive')).not.toContain('hangs')
  },
)
