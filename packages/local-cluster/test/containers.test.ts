import { execa } from 'execa'
import { readdir } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { serveCounter } from '../src/harness/index.ts'
import { defaultVersion, developerAt, startCluster, whyNoContainers } from '../src/index.ts'
import { within } from '../src/until.ts'
import { answersHealth, temporaryDirectory } from './observe.ts'
import { runAbandonedParent } from './run-abandoned-parent.ts'

const skip = await whyNoContainers()

// Without an engine on this machine; with CI=true whyNoContainers throws instead.
describe.skipIf(skip !== undefined)('the containers driver', () => {
  // e2e/test/nodes/cut-off.e2e.test.ts isolates a node.
  it('takes a cluster through its lifecycle and leaves nothing behind', { timeout: 120_000 }, async () => {
    await using base = await temporaryDirectory()
    const cluster = await startCluster({ driver: 'containers', nodes: 3, baseDir: base.path })
    const [n1, n2, n3] = cluster.nodes
    if (!n1 || !n2 || !n3) throw new Error('a cluster of three nodes')
    const containers = cluster.nodes.map((node) => node.containerId ?? '')
    try {
      expect(await Promise.all(cluster.addresses.map(answersHealth))).toEqual([true, true, true])
      await cluster.provision({ partitions: 2 })
      await cluster.waitUntilServing({ timeoutMs: 40_000, settled: false })
      const ids = await cluster.nodeIds()
      expect([...ids.values()].toSorted()).toEqual(['N1', 'N2', 'N3'])

      await n3.kill()
      expect({ running: n3.running, answers: await answersHealth(n3.address) }).toEqual({
        running: false,
        answers: false,
      })
      await expect(fetch(n3.adminUrl)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } })
      await n3.start()
      // Same data and same address, so it is the same node.
      expect(await answersHealth(n3.address)).toBe(true)
      expect(await cluster.nodeIds()).toEqual(ids)

      await n2.pause()
      expect({ running: n2.running, paused: n2.paused, answers: await answersHealth(n2.address) }).toEqual({
        running: true,
        paused: true,
        answers: false,
      })
      await n2.resume()
      expect(await answersHealth(n2.address)).toBe(true)

      await n1.stopGracefully()
      expect(n1.running).toBe(false)
      await expect(n1.logs()).resolves.toContain(`Starting Restate Server ${defaultVersion}`)
      await n2.pause()
      await n2.kill()
      expect(n2.running).toBe(false)
      await n3.pause()
    } finally {
      await cluster.stop()
    }
    expect(await existing(containers)).toEqual([])
    expect(await readdir(base.path)).toEqual([])
  })

  it(
    'calls a service on this machine, and keeps its state across an upgrade',
    { timeout: 120_000 },
    async () => {
      await using cluster = await startCluster({ driver: 'containers', nodes: 1, version: '1.7.12' })
      const node = cluster.node('n1')
      const developer = developerAt(node)
      await cluster.provision({ partitions: 1 })
      await cluster.waitUntilServing({ settled: false })
      await using counter = await serveCounter(cluster)
      await developer.register(counter)
      expect(await developer.call('Counter/a/add')).toBe(1)
      expect(await readdir(node.dataDir)).toContain('db')

      await node.stopGracefully()
      await node.start({ version: defaultVersion, env: { RESTATE_LOG_FORMAT: 'json' } })
      await cluster.waitUntilServing({ settled: false })
      expect(await developer.call('Counter/a/add')).toBe(2)
      const logs = await node.logs()
      expect(logs).toContain('Starting Restate Server 1.7.12')
      expect(logs).toContain(`"message":"Starting Restate Server ${defaultVersion}`)
    },
  )

  it('leaves nothing behind when start-up is aborted', { timeout: 60_000 }, async () => {
    await using base = await temporaryDirectory()
    const abort = new AbortController()
    const starting = startCluster({
      driver: 'containers',
      nodes: 2,
      baseDir: base.path,
      signal: abort.signal,
    })
    const outcome = starting.then(
      (cluster) => cluster.stop(),
      (error: unknown) => error,
    )
    const id = await directoryIn(base.path)
    await within(20_000, async () => (await labelled(id)) !== '', 50)
    abort.abort(new Error('changed my mind'))
    expect(await outcome).toEqual(new Error('changed my mind'))
    expect(await labelled(id)).toBe('')
    expect(await readdir(base.path)).toEqual([])
  })

  it('leaves nothing behind when the process that started it is killed', { timeout: 60_000 }, async () => {
    await using base = await temporaryDirectory()
    const parent = await runAbandonedParent('containers', base.path, 'running')
    const id = await directoryIn(base.path)
    expect(await existing(parent.made.containers)).toHaveLength(2)
    await parent.end('SIGKILL')
    expect(await within(20_000, async () => (await readdir(base.path)).length === 0, 50)).toBe(true)
    expect(await existing(parent.made.containers)).toEqual([])
    expect(await labelled(id)).toBe('')
  })
})

async function existing(containers: readonly string[]): Promise<readonly string[]> {
  const { stdout } = await execa('docker', ['ps', '--all', '--quiet', '--no-trunc'])
  return containers.filter((id) => stdout.includes(id))
}

/** Ids of containers and networks that carry the cluster's label. */
async function labelled(id: string): Promise<string> {
  const filter = ['--quiet', '--filter', `label=dev.restate-preflight.local-cluster=${id}`]
  const containers = await execa('docker', ['ps', '--all', ...filter])
  const networks = await execa('docker', ['network', 'ls', ...filter])
  return `${containers.stdout}${networks.stdout}`
}

/** The cluster's own directory, whose name is its label. */
async function directoryIn(path: string): Promise<string> {
  let name: string | undefined
  await within(10_000, async () => (name = (await readdir(path))[0]) !== undefined, 50)
  if (name === undefined) throw new Error('no directory was made')
  return name
}
