// @module-tag advice
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import {
  findFreePorts,
  type LocalCluster,
  type LocalNode,
  startCluster,
} from '@restate-preflight/local-cluster'
import { counterIn } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { metadataLeader } from '../../src/metadata-leader.ts'
import { check, preflight } from '../../src/preflight.ts'
import { program } from '../../src/program.ts'
import { compileReportSchema } from '../../src/schemas.ts'
import { quantileMs, slowDisk, untilWritesTake, whyNoSlowDisk } from '../../src/slow-disk.ts'

const skip = program('ss', 'ss').skip ?? whyNoSlowDisk

// Skipped only without a program or root, which the title shows.
describe.skipIf(skip)(`the cause of a slow store${skip === undefined ? '' : ` (skipped: ${skip})`}`, () => {
  const running = new AsyncDisposableStack()
  let cluster: LocalCluster
  /** The connections from and to this node take 120 ms each way. */
  let distant: LocalNode | undefined

  const relay = async (near: Socket, node: LocalNode) => {
    near.on('error', () => undefined)
    const { stdout: owner } = await execa(
      'ss',
      ['-Htnp', `sport = :${near.remotePort} and dport = :${near.localPort}`],
      { reject: false },
    )
    const far = connect(Number(new URL(node.address).port), '127.0.0.1')
    const isSlow = () => distant !== undefined && (distant === node || owner.includes(`pid=${distant.pid},`))
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const)
      from
        .setNoDelay()
        .on('data', (chunk) => (isSlow() ? setTimeout(() => to.write(chunk), 120) : to.write(chunk)))
        .on('error', () => to.destroy())
        .on('close', () => to.destroy())
  }
  const findings = async () =>
    (await check(cluster.addresses.join(), { args: ['health/members-sound'] })).findings.map(
      ({ summary }) => summary,
    )
  const canStop = async (name: string): Promise<unknown> =>
    JSON.parse(
      (await preflight(['can-i', 'stop', name, '-s', cluster.addresses.join(), '-o', 'json'])).stdout,
    )

  beforeAll(async () => {
    await compileReportSchema()
    const ports = await findFreePorts(3)
    const links = ports.map((port) => `http://127.0.0.1:${port}`)
    const env = { RESTATE_METADATA_CLIENT__ADDRESSES: JSON.stringify(links) }
    const nodes = links.map((advertisedAddress) => ({ advertisedAddress, env }))
    cluster = running.use(await startCluster({ driver: 'processes', nodes }))
    for (const [index, node] of cluster.nodes.entries()) {
      const link = createServer((near) => void relay(near, node))
      await once(link.listen(ports[index], '127.0.0.1'), 'listening')
      running.defer(() => void link.close())
    }
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing()
  })
  afterAll(() => running.disposeAsync())

  it('is all disks if they are equally slow, which blocks no node', async () => {
    const stopping = new AbortController()
    void running.use(await counterIn(cluster)).callUntil(stopping.signal)
    onTestFinished(() => stopping.abort())
    await using slowed = new AsyncDisposableStack()
    for (const node of cluster.nodes) slowed.use(await slowDisk(node, 300))
    for (const node of cluster.nodes) await untilWritesTake(node, 300)
    expect(await findings()).toEqual(['The disks of all nodes are slow'])
    expect(await canStop('n2')).toMatchObject({ answer: 'yes', rule: 'others-take-over' })
  })

  it('is the network of a distant follower, which the others cannot rely on', async () => {
    const leader = await metadataLeader(cluster)
    const follower = cluster.nodes.find((node) => node !== leader) ?? expect.unreachable()
    for (const node of cluster.nodes)
      await expect.poll(() => quantileMs(node, 1), eventually).toBeLessThan(300)
    distant = follower
    const reads = /^restate_metadata_client_get_duration_seconds\{/
    await expect.poll(() => quantileMs(follower, 0.5, reads), eventually).toBeGreaterThan(240)
    expect(await canStop(leader.name)).toMatchObject({
      answer: 'not-now',
      because: expect.stringContaining(`the network of ${follower.name} `),
    })
    expect(await findings()).toEqual([expect.stringContaining(`Requests from ${follower.name} `)])
  })
})
