// @module-tag clusters
import { startCluster } from '@restate-preflight/local-cluster'
import { counterIn } from '@restate-preflight/local-cluster/harness'
import { expect, it, onTestFinished } from 'vitest'
import { preflight } from '../../src/preflight.ts'
import { slowDisk, untilWritesTake, whyNoSlowDisk as skip } from '../../src/slow-disk.ts'

// Skipped only without strace or root, which the title shows.
it.skipIf(skip)(
  `a slow disk keeps the other nodes running after the calls have ended${skip === undefined ? '' : ` (skipped: ${skip})`}`,
  async () => {
    await using cluster = await startCluster({ nodes: 3 })
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing()
    await using counter = await counterIn(cluster)
    await using _ = await slowDisk(cluster.node('n3'), 700)
    const stopping = new AbortController()
    onTestFinished(() => stopping.abort())
    const calls = counter.callUntil(stopping.signal)
    await untilWritesTake(cluster.node('n3'), 700)
    stopping.abort()
    await calls
    const run = async (...args: string[]) => {
      const { stdout, stderr, exitCode } = await preflight([...args, '-s', cluster.addresses.join()])
      return `${(stdout + stderr).replaceAll(/\s+/g, ' ')} exit ${exitCode}`
    }

    const [answer, found, gate] = await Promise.all([
      run('can-i', 'stop', 'n2'),
      run('check', 'health/members-sound'),
      run('gate', 'maintenance'),
    ])
    expect(answer).toMatch(/Not now.*wait for the disk of n3.* exit 4$/)
    expect(found).toMatch(/MEDIUM The disk of n3 /)
    expect(gate).toMatch(
      /HIGH If another node stops, writes wait for the disk of n3 .*restart of n3 .* itself.*can-i restart N\d.* exit 1$/,
    )
    expect(await run('can-i', 'stop', 'n3', '--wait', '2m')).toMatch(/ exit 0$/)
  },
)
