// @module-tag clusters
// @module-tag slow
import { existsSync } from 'node:fs'
import { mkdtemp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { serveRestarts, startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import {
  type Counter,
  counterIn,
  type ObjectStore,
  snapshotSettings,
  startObjectStore,
  startRelay,
} from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, fixture, preflight, type Report } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

interface Answer {
  readonly answer: string
  readonly exitCode: number
  readonly nodes: readonly { readonly name: string }[]
  readonly nextSteps: Report['findings'][number]['actions']
}

const ask = async (cluster: LocalCluster, ...args: readonly string[]): Promise<Answer> => {
  const { stdout } = await preflight(['can-i', ...args, '-s', cluster.addresses.join(','), '-o', 'json'])
  return JSON.parse(stdout) as Answer
}

describe('stopping nodes of a cluster of three', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let counter: Counter
  beforeAll(async () => {
    cluster = await startCluster({ driver: 'processes', nodes: 3 })
    await cluster.provision()
    await cluster.waitUntilServing({ settled: false })
    counter = await counterIn(cluster)
  })
  afterAll(async () => {
    await cluster.stop()
    await counter[Symbol.asyncDispose]()
  })

  it('restarts all nodes, one at a time', async () => {
    await using restarts = await serveRestarts(cluster)
    const pids = cluster.nodes.map(({ pid }) => pid)
    const state = join(await mkdtemp(fixture('plan-')), 'plan.json')
    const { exitCode, stdout, stderr } = await preflight([
      ...['plan', 'rolling-restart', '-s', cluster.addresses.join(',')],
      ...['--run', restarts.command, '--wait', '2m', '--state', state],
    ])
    expect({ exitCode, stdout }, stderr).toEqual({ exitCode: 0, stdout: '✓ Complete: 3 nodes restarted.' })
    for (const [index, { pid }] of cluster.nodes.entries()) expect(pid).not.toBe(pids[index])
    expect(existsSync(state)).toBe(false)
  })

  it('allows to stop one node, and then no other', async () => {
    await expect(ask(cluster, 'stop', 'n1', '--wait', '2m')).resolves.toMatchObject({
      answer: 'yes',
      exitCode: 0,
    })
    await expect(ask(cluster, 'stop', 'n2,n3')).resolves.toMatchObject({ answer: 'no', nodes: [{}, {}] })
    await cluster.node('n1').kill()
    // Other nodes must take over the partitions that it led.
    await counter.callAll(cluster.node('n2'), 60_000)
    await expect(ask(cluster, 'stop', 'n2')).resolves.toMatchObject({ answer: 'no', exitCode: 5 })
    await expect(ask(cluster, 'restart', 'n1', '--wait', '2m')).resolves.toMatchObject({ answer: 'yes' })
  })

  it('does not take that node for down if only its tunnel stalls', async () => {
    const { address } = cluster.node('n2')
    await using tunnel = await startRelay(address)
    tunnel.hang()
    const config = fixture('stalled-tunnel.json')
    const shop = { addresses: [cluster.node('n3').address], addressMap: { [address]: tunnel.url } }
    await writeFile(config, JSON.stringify({ clusters: { shop } }))
    const { exitCode, stdout } = await preflight([
      'can-i',
      'stop',
      'n2',
      '--config',
      config,
      '--rpc-timeout',
      '3s',
    ])
    expect(exitCode, stdout).toBe(5)
    expect(stdout).toContain('would lose its quorum')
  })

  it('is right: without two nodes, the metadata store does not answer', async () => {
    await cluster.node('n2').kill()
    await expect(cluster.getMetadata('nodes_config')).rejects.toThrow()
  })
})

describe('a cluster that was provisioned with one node, and grew to three', () => {
  let cluster: LocalCluster
  beforeAll(async () => {
    cluster = await startCluster({ nodes: [{}, { deferred: true }, { deferred: true }] })
    await cluster.provision({ node: 'n1', logReplication: 1, partitionReplication: 1 })
    await Promise.all(['n2', 'n3'].map((name) => cluster.node(name).start()))
    await cluster.waitUntilServing({ settled: false })
  })
  afterAll(() => cluster.stop())

  it('does not survive the loss of a node until its advice is followed', async () => {
    const address = cluster.addresses[0] ?? ''
    const found = async () => {
      const { findings } = await check(address, { args: ['health/survives-node-loss'] })
      return findings.find(({ message }) => message === 'partitions')
    }
    const finding = await found()
    if (finding === undefined) throw new Error('there is no finding')
    await expect(ask(cluster, 'stop', 'n1')).resolves.toMatchObject({ answer: 'no' })
    await followAdvice(finding)
    await expect.poll(found, eventually).toBeUndefined()
    await expect(ask(cluster, 'stop', 'n1', '--wait', '2m')).resolves.toMatchObject({ answer: 'yes' })
  })
})

describe('a cluster with one replica of each partition, whose nodes differ', () => {
  stopAfterFailure()
  const partitions = 8
  let cluster: LocalCluster
  let repository: ObjectStore
  beforeAll(async () => {
    repository = await startObjectStore()
    const env = snapshotSettings(repository)
    cluster = await startCluster({ driver: 'processes', nodes: [{ env }, {}, {}] })
    await cluster.provision({ partitions, logReplication: 2, partitionReplication: 1 })
    await cluster.waitUntilServing()
  })
  afterAll(async () => {
    await cluster.stop()
    await repository[Symbol.asyncDispose]()
  })

  it('needs the only node that has the snapshots of trimmed logs', async () => {
    await expect(ask(cluster, 'stop', 'n1', '--wait', '2m')).resolves.toMatchObject({ answer: 'yes' })
    // This fails for the partitions of n2 and n3. It returns when the other logs are trimmed.
    await cluster.restatectl(['snapshots', 'create', '--trim-log'])
    await expect(ask(cluster, 'stop', 'n1')).resolves.toMatchObject({
      answer: 'no',
      blockers: [{ subsystem: 'partitions' }],
      nextSteps: expect.arrayContaining([{ text: expect.stringContaining('`destination`') }]),
    })
  })

  it('needs the last node with the role worker', async () => {
    for (const name of ['n2', 'n3']) {
      await cluster.node(name).stopGracefully()
      const env = { RESTATE_ROLES: '["admin","log-server","metadata-server","http-ingress"]' }
      await cluster.node(name).start({ env })
      await cluster.waitUntilServing({ settled: false })
    }
    await cluster.waitUntilServing()
    // The partitions that came from n2 and n3 have complete logs, so only the missing role stops them.
    await expect(ask(cluster, 'stop', 'n1')).resolves.toMatchObject({
      answer: 'no',
      blockers: [{ subsystem: 'partitions', count: partitions }],
    })
  })
})

it('restarts the only node of a cluster if the pause is accepted, and everything continues', async () => {
  await using cluster = await startCluster({ driver: 'processes', nodes: 1 })
  await cluster.provision()
  await cluster.waitUntilServing({ settled: false })
  await using restarts = await serveRestarts(cluster)
  const state = join(await mkdtemp(fixture('plan-')), 'plan.json')
  const plan = ['plan', 'rolling-restart', '-s', cluster.addresses.join(','), '--run', restarts.command]
  const { pid } = cluster.node('n1')
  const refused = await preflight([...plan, '--state', state, '--wait', '1s'])
  expect(refused).toMatchObject({ exitCode: 5 })
  expect(refused.stdout.replaceAll(/\s+/g, ' ')).toContain('run `plan rolling-restart` with `--downtime 2m`')
  expect(refused.stdout).not.toContain('Run the same command again')
  expect(cluster.node('n1').pid).toBe(pid)
  await expect(preflight([...plan, '--state', state, '--downtime', '2m'])).resolves.toMatchObject({
    exitCode: 0,
    stdout: '✓ Complete: 1 node restarted.',
  })
  expect(cluster.node('n1').pid).not.toBe(pid)
  await cluster.waitUntilServing({ settled: false })
})

it('keeps a log server that a narrow segment needs, until its advice is followed', async () => {
  // Restate usually widens such a segment within seconds, but was also seen to leave it for minutes.
  const env = { RESTATE_BIFROST__DISABLE_AUTO_IMPROVEMENT: 'true' }
  await using cluster = await startCluster({ driver: 'processes', nodes: 3, env })
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing()
  await using counter = await counterIn(cluster)
  const { ctl } = operatorOf(() => cluster)
  const { stdout: logs } = await cluster.restatectl(['logs', 'list'])
  const sequencer = /^ *1 .* (N\d):\d/m.exec(logs)?.[1] ?? expect.unreachable(logs)
  const [needed = '', spare = ''] = ['N1', 'N2', 'N3'].filter((id) => id !== sequencer)
  await ctl('nodes', 'set-storage-state', '--node', spare, '--storage-state', 'read-only')
  await ctl('logs', 'reconfigure', '--log-id', '1')
  await ctl('nodes', 'set-storage-state', '--node', spare, '--storage-state', 'read-write')

  const refusal = await ask(cluster, 'stop', needed, '--wait', '15s')
  expect(refusal).toMatchObject({ answer: 'no', blockers: [{ subsystem: 'logs', count: 1 }] })
  await followAdvice({ actions: refusal.nextSteps })
  const permission = await ask(cluster, 'stop', needed, '--wait', '2m')
  expect(permission.answer).toBe('yes')
  await cluster.node(permission.nodes[0]?.name ?? '').stopGracefully()
  await counter.callAll(cluster.nodes.find(({ running }) => running) ?? expect.unreachable(), 60_000)
})
