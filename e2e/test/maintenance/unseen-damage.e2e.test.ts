// @module-tag depth
/** Damage that only the history shows, while that history is out of reach, shared with another cluster, or not asked for. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import {
  type LocalCluster,
  type LocalClusterOptions,
  startCluster,
  startPostgres,
  whyNoPostgres,
} from '@restate-preflight/local-cluster'
import { startRelay } from '@restate-preflight/local-cluster/harness'
import { expect, it, onTestFinished } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, preflight, type Report } from '../../src/preflight.ts'
import { loseNodes, startWithCounters } from './removal.ts'
import { createUser, restoreFeatures, startPayments, unwrap } from './restarts.ts'

const env = { RESTATE_METADATA_UPDATE_INTERVAL: '200ms' }

const startServing = async (options: LocalClusterOptions = {}): Promise<LocalCluster> => {
  const cluster = await startCluster({ driver: 'processes', nodes: 1, env, ...options })
  onTestFinished(() => cluster[Symbol.asyncDispose]())
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing()
  return cluster
}

const loseFeatures = (cluster: LocalCluster) =>
  cluster.patchMetadata('nodes_config', JSON.stringify([{ op: 'add', path: '/features', value: [] }]))

const restart = async (cluster: LocalCluster): Promise<void> => {
  await cluster.node('n1').stopGracefully()
  await cluster.node('n1').start()
  await cluster.waitUntilServing()
}

it('restarts nothing while the named history cannot be read, and charges no payment twice', async ({
  skip,
}) => {
  skip(whyNoPostgres() !== undefined, whyNoPostgres())
  const cluster = await startServing()
  await using postgres = await startPostgres()
  await using payments = await startPayments(cluster)
  const { folder, run, waitForCaches } = await createUser(cluster)
  const url = await postgres.createDatabase()
  const audit = () => run('check audit --record --fail-on high -o json', ...apartFromPace, '--history', url)
  const ask = (history: string, ...more: string[]) =>
    run('can-i restart n1 --downtime 2m', '--history', history, ...more)
  expect(await payments.payAll()).toBe(8)
  expect((await audit()).exitCode).toBe(0)
  await loseFeatures(cluster)
  await waitForCaches('nodes_config')

  await postgres.crash()
  for (const history of [url, 'mistyped.db']) {
    const outcomes = [
      await ask(history),
      await run('gate maintenance', '--history', history, '--', 'touch', 'restarted'),
      await run('plan rolling-restart --downtime 2m', '--history', history),
    ]
    expect.soft(outcomes.map(({ exitCode }) => exitCode)).toEqual([3, 3, 3])
    await run(
      'plan rolling-restart --downtime 2m --wait 1s',
      '--history',
      history,
      '--run',
      'touch restarted # {name}',
    )
    expect.soft(existsSync(join(folder, 'restarted'))).toBe(false)
    expect.soft((await run('gate pre-deploy', '--history', history)).exitCode).toBe(0)
  }
  expect.soft((await audit()).exitCode).toBe(3)
  expect(unwrap(await ask(url))).toContain('--accept no-history')
  expect((await ask(url, '--accept', 'no-history')).exitCode).toBe(0)

  await postgres.start()
  expect((await ask(url)).exitCode).toBe(5)
  await restoreFeatures(cluster, JSON.parse((await audit()).stdout) as Report)
  await waitForCaches('nodes_config')
  expect((await ask(url, '--wait', '1m')).exitCode).toBe(0)
  await restart(cluster)
  expect(await payments.payAll()).toBe(8)
})

it('keeps the past of two clusters with one name that take turns behind one port', async () => {
  const named = { clusterName: 'shop' }
  const [first, second] = [await startServing(named), await startServing(named)]
  await using payments = await startPayments(first)
  const { folder, waitForCaches } = await createUser(first)
  const probe = await startRelay(first.node('n1').address)
  const from = { host: '127.0.0.1', port: Number(new URL(probe.url).port) }
  await probe[Symbol.asyncDispose]()
  const through = async (cluster: LocalCluster, line: string, ...more: string[]) => {
    await using relay = await startRelay(cluster.node('n1').address, { from })
    const args = [...line.split(' '), '-s', relay.url, ...more]
    return await preflight(args, { cwd: folder, env: { XDG_STATE_HOME: folder } })
  }
  const audit = async (cluster: LocalCluster) =>
    JSON.parse(
      (await through(cluster, 'check audit --record --fail-on high -o json', ...apartFromPace)).stdout,
    ) as Report
  const ask = (cluster: LocalCluster) => through(cluster, 'can-i restart n1 --downtime 2m')
  expect(await payments.payAll()).toBe(8)
  await audit(first)
  await loseFeatures(first)
  await waitForCaches('nodes_config')
  expect((await ask(first)).exitCode).toBe(5)

  const { findings } = await audit(second)
  expect(findings[0]?.message).toBe('other-cluster')
  expect.soft((await ask(first)).exitCode).toBe(5)
  expect((await ask(second)).exitCode).toBe(0)

  const accept = findings[0]?.actions.find(({ command }) => command?.includes('waiver add'))?.command ?? ''
  const line = /waiver add .* --reason/.exec(accept)?.[0].replaceAll("'", '') ?? ''
  expect((await through(second, `${line} intended`)).exitCode).toBe(0)
  expect((await audit(second)).gate.exitCode).toBe(0)

  const damaged = await audit(first)
  expect(damaged.findings.map(({ message }) => message)).not.toContain('other-cluster')
  expect((await audit(second)).findings.map(({ message }) => message)).not.toContain('other-cluster')
  await restoreFeatures(first, damaged)
  await waitForCaches('nodes_config')
  expect((await through(first, 'can-i restart n1 --downtime 2m --wait 1m')).exitCode).toBe(0)
  await restart(first)
  expect(await payments.payAll()).toBe(8)
})

it('advises no start of a dead node while the history shows swapped logs, and loses no count', async () => {
  const { cluster, witness } = await startWithCounters({ env, nodes: 3 }, { partitionReplication: 3 })
  await cluster.waitUntilServing()
  const { run, audit } = await createUser(cluster)
  await audit()
  await loseNodes(cluster, 'n3')
  await witness.expectCalls()
  const assignLogs = (...logs: number[]) =>
    cluster.patchMetadata(
      'partition_table',
      JSON.stringify(
        logs.map((value, index) => ({ op: 'add', path: `/partitions/${index}/1/log_id`, value })),
      ),
    )
  const advisesStart = async (line: string) =>
    /Start restate-server|start the node/i.test(unwrap(await run(line)))
  const lines = ['check', 'check health', 'status', 'gate pre-deploy']

  await assignLogs(1, 0)
  for (const line of lines) expect.soft(await advisesStart(line), line).toBe(false)
  expect(unwrap(await run('check'))).toContain('Do not restart any node (consistency/metadata-not-edited)')

  await assignLogs(0, 1)
  for (const line of lines) await expect.poll(() => advisesStart(line), eventually).toBe(true)
  await cluster.node('n3').start()
  await witness.expectCallsAcrossRestart()
})
