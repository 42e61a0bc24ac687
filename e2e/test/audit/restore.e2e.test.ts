// @module-tag clusters
// @module-tag slow
import { readFile, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { startCluster } from '@restate-preflight/local-cluster'
import {
  counterIn,
  skippedFor,
  snapshotSettings,
  startObjectStore,
  unshare,
  whyNoOwnNetwork,
} from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { etcd, startEtcd } from '../../src/etcd.ts'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, fixture, preflight, problems, stepsText } from '../../src/preflight.ts'

it('reports snapshots that are ahead of a restored log, until partitions can start from the bucket', async () => {
  await using store = await startObjectStore()
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, env: snapshotSettings(store) })
  const { ctl, restart } = operatorOf(() => cluster)
  const node = cluster.node('n1')
  const disk = node.dataDir
  const audit = () => check(node.address, { args: ['health/snapshots-taken', '--confirm', 'off'] })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  await using counter = await counterIn(cluster)
  await counter.callAll(node, 30_000)
  await node.pause()
  await execa('cp', ['-a', disk, fixture('volume')])
  await node.resume()
  await counter.callAll(node, 30_000)
  await ctl('snapshots', 'create')
  await expect.poll(async () => (await audit()).findings, eventually).toEqual([])

  await node.kill()
  await rm(disk, { recursive: true })
  await execa('cp', ['-a', fixture('volume'), disk])
  await node.start()
  await cluster.waitUntilServing({ settled: false })
  await ctl('snapshots', 'create')
  await expect
    .poll(async () => (await audit()).findings, eventually)
    .toMatchObject([{ message: 'ahead-of-log', severity: 'medium' }])

  const finding = findingOf(await audit(), 'health/snapshots-taken')
  const env = { RESTATE_WORKER__SNAPSHOTS__DESTINATION: 's3://snapshots/restored' }
  await restart('n1', { env })
  await followAdvice(finding)
  await expect.poll(async () => (await audit()).findings, eventually).toEqual([])
  await node.kill()
  await rm(join(disk, 'db'), { recursive: true })
  await node.start({ env })
  await cluster.waitUntilServing({ settled: false })
  await counter.callAll(node, 30_000)
})

it('does not take the new snapshots of a busy partition for ahead of its log', async () => {
  await using store = await startObjectStore()
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, env: snapshotSettings(store) })
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing({ settled: false })
  await using counter = await counterIn(cluster)
  const ending = new AbortController()
  const calls = counter.callUntil(ending.signal, undefined, 20)
  const takeSnapshots = async (): Promise<void> => {
    while (!ending.signal.aborted) await cluster.restatectl(['snapshots', 'create'])
  }
  await cluster.restatectl(['snapshots', 'create'])
  const snapshots = takeSnapshots()
  const args = ['health/snapshots-taken', '--confirm', 'off']
  try {
    for (let run = 0; run < 10; run++)
      expect(problems(await check(cluster.node('n1').address, { args }))).toEqual([])
  } finally {
    ending.abort()
    await snapshots
  }
  expect(await calls).toBeGreaterThan(0)
})

it('does not miss a snapshot that a worker took before it stopped', async () => {
  await using store = await startObjectStore()
  await using cluster = await startCluster({
    driver: 'processes',
    version: '1.7.12',
    env: snapshotSettings(store),
  })
  const { ctl, idOf, ledBy, restart } = operatorOf(() => cluster)
  const id = 'health/trimmed-logs-have-snapshots'
  const audit = () => check(cluster.addresses.join(), { args: [id, '--confirm', 'off'] })
  const lead = async (name: string) => {
    await ctl('partitions', 'leadership', 'pin', '--node', await idOf(name), '0')
    await ledBy(name)
    await cluster.waitUntilServing({ settled: false })
  }
  await cluster.provision({ partitions: 1, partitionReplication: 3 })
  await cluster.waitUntilServing({ settled: false })
  await using counter = await counterIn(cluster)
  await lead('n1')
  await ctl('snapshots', 'create')
  await lead('n2')
  await counter.callAll(cluster.node('n1'), 30_000)
  await ctl('snapshots', 'create', '--trim-log')
  await lead('n1')
  await restart('n2')
  await expect.poll(async () => (await audit()).findings, eventually).toHaveLength(1)
  const finding = findingOf(await audit(), id)
  expect(finding).toMatchObject({ message: 'snapshot-not-known', severity: 'info' })
  await followAdvice(finding)
  await expect.poll(async () => (await audit()).findings, eventually).toEqual([])
})

// Skipped only if etcd is not installed, which the output shows, and never with CI=true.
it.skipIf(etcd.skip)('calls no value refused that the nodes have not asked for yet', async () => {
  await using store = await startEtcd()
  const env = {
    ...store.env,
    RESTATE_ROLES: '["worker","admin","log-server","http-ingress"]',
    RESTATE_METADATA_UPDATE_INTERVAL: '2m',
  }
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, env })
  const audit = () => check(cluster.addresses.join(), { args: ['consistency/cache-matches-store'] })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  await operatorOf(() => cluster).ctl(
    'nodes',
    'set-worker-state',
    '--node',
    'N1',
    '--worker-state',
    'draining',
    '--force',
  )
  const report = await audit()
  expect(problems(report)).toEqual([])
  expect(report.findings).toMatchObject([{ message: 'not-fetched-yet' }])
  await expect.poll(async () => (await audit()).findings, { timeout: 180_000, interval: 10_000 }).toEqual([])
})

it('names the setting that brings back the data of a renamed node, and keeps files with secrets private', async () => {
  const env = { RESTATE_AUTO_PROVISION: 'true', RESTATE_DEFAULT_NUM_PARTITIONS: '1' }
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, env })
  const node = cluster.node('n1')
  const audit = async () => {
    await preflight(['wait', '--for', 'serving', '-s', node.address])
    return check(node.address, { args: ['consistency', '--record', '--history', fixture('renamed.db')] })
  }
  await audit()
  await using counter = await counterIn(cluster)
  await operatorOf(() => cluster).restart('n1', { env: { RESTATE_NODE_NAME: 'new-host' } })
  expect(stepsText(findingOf(await audit(), 'consistency/lifecycle-goes-forward').actions)).toContain(
    'set `node-name`',
  )
  await operatorOf(() => cluster).restart('n1')
  expect(problems(await audit())).toEqual([])
  await counter.callAll(node, 30_000)

  for (const line of [
    'get schema_registry -o restatectl',
    'get schema_registry -o raw',
    'list -o json',
    'diff n1 -o pretty',
  ]) {
    const file = fixture('secrets')
    await rm(file, { force: true })
    await writeFile(file, '', { mode: 0o644 })
    const words = line.split(' ')
    await preflight([
      'metadata',
      ...words.slice(0, -1),
      `${words.at(-1)}=${file}`,
      '--no-redact',
      '-s',
      node.address,
    ])
    expect((await stat(file)).mode & 0o777, line).toBe(0o600)
  }
})

// Skipped only without namespaces, which the output shows, and never with CI=true.
it.skipIf(skippedFor(whyNoOwnNetwork()))(
  'keeps secrets private in a file that is mounted, as in a container',
  async () => {
    const [outer, inner] = [fixture('outer-secrets'), fixture('inner-secrets')]
    for (const file of [outer, inner]) await writeFile(file, '', { mode: 0o644 })
    const snapshot = fixture('releases/b2f958f7/snapshot-healthy.json.gz')
    const mount = [
      'unshare',
      '--mount',
      'sh',
      '-c',
      'mount --bind "$0" "$1" && shift && exec "$@"',
      outer,
      inner,
    ]
    const { exitCode, stderr } = await preflight(
      ['metadata', 'list', '--from', snapshot, '--no-redact', '-o', `json=${inner}`],
      { within: ['env', ...unshare, ...mount] },
    )
    expect(exitCode, stderr).toBe(0)
    expect(await readFile(outer, 'utf8')).toContain('nodes_config')
    expect((await stat(outer)).mode & 0o777).toBe(0o600)
  },
)

it('warns of a node that would not start, and advises no restart of a hung node under a ban', async () => {
  await using cluster = await startCluster({ driver: 'processes' })
  const { ctl, idOf, patch } = operatorOf(() => cluster)
  const { address } = cluster.node('n1')
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing()
  await ctl(
    'nodes',
    'set-storage-state',
    '--nodes',
    await idOf('n3'),
    '--storage-state',
    'disabled',
    '--force',
  )
  const answer = await preflight(['can-i', 'stop', 'n3', '--wait', '1m', '-s', address, '-o', 'json'])
  expect(JSON.parse(answer.stdout)).toMatchObject({ answer: 'yes', wouldNotStart: true })

  await patch('nodes_config', '/name_lookup/n3', (await idOf('n2')).slice(1))
  await cluster.node('n3').pause()
  await ctl('metadata', 'get', '--key', 'nodes_config')
  const steps = stepsText(findingOf(await check(address), 'health/node-alive').actions)
  expect(steps).toContain('Keep all nodes running')
  expect(steps).not.toMatch(/SIGKILL|[Rr]estart it/)
})
