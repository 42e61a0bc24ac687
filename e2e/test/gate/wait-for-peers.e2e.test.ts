// @module-tag advice
import { startCluster } from '@restate-preflight/local-cluster'
import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { preflight } from '../../src/preflight.ts'

it.for(['1.7.12', '1.8.1'] as const)(
  'waits until the peers of a restarted node see it as alive: %s',
  async (version) => {
    await using cluster = await startCluster({ version })
    const [n1, n2, n3] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')]
    await cluster.provision({ partitions: 4 })
    await cluster.waitUntilServing()
    const readStates = async (node: typeof n1): Promise<string> =>
      (await cluster.restatectl(['sql', 'SELECT state FROM nodes'], { node: node.name })).stdout
    await n3.kill()
    await expect.poll(() => readStates(n1), eventually).toMatch(/dead/i)
    await n3.start()
    expect(await preflight(['wait', '--for', 'serving', '-s', n1.address])).toMatchObject({ exitCode: 0 })
    for (const peer of [n1, n2]) {
      expect((await readStates(peer)).match(/alive/gi)).toHaveLength(3)
    }
  },
)
