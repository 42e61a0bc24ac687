import { afterEach, expect, it, vi } from 'vitest'
import { selectedDriver, startCluster } from '../src/index.ts'

afterEach(() => vi.unstubAllEnvs())

it('waits until each log has the log server that joined after it was created', async () => {
  // Otherwise, Restate would usually repair the logs by itself.
  const env = { RESTATE_BIFROST__DISABLE_AUTO_IMPROVEMENT: 'true' }
  await using cluster = await startCluster({ nodes: [{}, {}, { deferred: true }], env })
  expect(cluster.node('n1').containerId !== undefined).toBe(selectedDriver() === 'containers')
  const sizes = async () => {
    const { stdout } = await cluster.restatectl(['logs', 'list'])
    return stdout.match(/\[N.*\]/g)?.map((nodeset) => nodeset.split(',').length)
  }
  await cluster.provision({ partitions: 2 })
  await expect.poll(sizes, { timeout: 60_000, interval: 1_000 }).toEqual([2, 2])
  await cluster.node('n3').start()
  await cluster.waitUntilServing({ settled: false })
  expect(await sizes()).toEqual([3, 3])
}, 240_000)

it('does not wait for an idle log whose empty segment was replaced by a seal', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const tail = () => cluster.sql('select kind from logs_tail_segments')
  await cluster.restatectl(['logs', 'reconfigure', '--yes', '--log-id', '0'])
  await cluster.restatectl(['logs', 'seal', '--yes', '0'])
  await expect.poll(tail, { timeout: 60_000 }).toEqual([{ kind: 'sealed' }])
  await cluster.waitUntilServing({ settled: false, timeoutMs: 30_000 })
  expect(await tail()).toEqual([{ kind: 'sealed' }])
}, 240_000)

it('takes the driver from the environment', async () => {
  vi.stubEnv('PREFLIGHT_DRIVER', '')
  expect(selectedDriver()).toBe('processes')
  vi.stubEnv('PREFLIGHT_DRIVER', 'Containers ')
  expect(selectedDriver()).toBe('containers')
  vi.stubEnv('PREFLIGHT_DRIVER', 'docker')
  await expect(startCluster({})).rejects.toThrow('Use containers or processes')
})
