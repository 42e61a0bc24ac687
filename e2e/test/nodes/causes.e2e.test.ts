// @module-tag advice
import { setTimeout as delay } from 'node:timers/promises'
import {
  developerAt,
  type LocalNode,
  availableVersions,
  startCluster,
} from '@restate-preflight/local-cluster'
import {
  counterIn,
  snapshotSettings,
  startObjectStore,
  until,
} from '@restate-preflight/local-cluster/harness'
import { expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, preflight, problems, type Report, stepsText } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'

const causesIn = (report: Report) =>
  problems({ ...report, findings: report.findings.filter(({ causedBy }) => causedBy === null) })

const allSteps = ({ findings, cluster }: Report) =>
  stepsText([...findings.flatMap(({ actions }) => actions), ...cluster.lifecycle.nextSteps])

/** Kills each node a few seconds after its start, and starts it again, until it is disposed. */
const crashing = (nodes: readonly LocalNode[]): AsyncDisposable => {
  const stop = new AbortController()
  const supervisors = nodes.map(async (node, index) => {
    while (!stop.signal.aborted) {
      await node.kill()
      await delay(1_000)
      await node.start()
      await delay(5_000 + 1_500 * index)
    }
  })
  return {
    [Symbol.asyncDispose]: async () => {
      stop.abort()
      await Promise.all(supervisors)
    },
  }
}

it('names nodes that restart in a loop first, and does not mistake a rolling restart for one', async () => {
  await using cluster = await startCluster({ driver: 'processes' })
  await cluster.provision()
  await cluster.waitUntilServing({ settled: false })
  const addresses = cluster.addresses.join(',')
  {
    await using _ = crashing(cluster.nodes)
    await delay(10_000)
    const report = await check(addresses)
    expect(report.gate.exitCode).toBe(1)
    expect(causesIn(report)[0]).toMatch(/^health\/no-restart-loop loop /)
    expect(allSteps(report)).not.toMatch(/metadata patch|do not restart|--trim-log/i)
    const replayed = await preflight(['check', '--from', report.snapshotFile])
    expect(replayed.stdout).toMatch(/^CRITICAL .* restart in a loop/m)
  }
  await cluster.waitUntilServing({ settled: false })
  await vi.waitFor(async () => expect((await check(addresses)).gate.exitCode).toBe(0), eventually)

  const restart = async (node: LocalNode) => {
    await node.stopGracefully()
    await node.start()
  }
  await restart(cluster.node('n1'))
  const during = check(addresses, { args: ['--settle', '1m'] })
  for (const node of cluster.nodes.slice(1)) await delay(5_000).then(() => restart(node))
  expect(problems(await during).filter((problem) => problem.includes('restart'))).toEqual([])
})

it('reports split data after a node with local logs got two more, also once the provider is changed', async () => {
  await using store = await startObjectStore()
  await using cluster = await startCluster({
    driver: 'processes',
    nodes: [{}, { deferred: true }, { deferred: true }],
    env: { ...snapshotSettings(store), RESTATE_BIFROST__DEFAULT_PROVIDER: 'local' },
  })
  const first = cluster.node('n1')
  await cluster.restatectl(['provision', '--yes', '--log-provider', 'local', '--num-partitions', '6'])
  await preflight(['wait', '--for', 'serving', '-s', first.address])
  await using counter = await counterIn(cluster)
  await counter.callAll(first, 60_000)
  expect(problems(await check(first.address)).join()).not.toContain('log-provider')

  await Promise.all(cluster.nodes.slice(1).map((node) => node.start()))
  const expectSplit = async () => {
    const report = await check(first.address)
    expect(report.gate.exitCode).toBe(1)
    expect(findingOf(report, 'provisioning/log-provider-replicated').message).toBe('data-split')
    expect(allSteps(report)).not.toMatch(/snapshots create/)
  }
  await vi.waitFor(expectSplit, eventually)

  // Each object was called once. One that answers 1 again has lost its state.
  const keys = Array.from({ length: 24 }, (_, index) => `key-${index}`)
  const counts = await Promise.all(
    keys.map((key) =>
      fetch(`${first.ingressUrl}/Counter/${key}/add`, {
        method: 'POST',
        signal: AbortSignal.timeout(20_000),
      }).then(
        (response) => response.text(),
        () => 'no answer',
      ),
    ),
  )
  expect(counts).toContain('1')

  // Restate may never complete this change, so the page advises against it.
  await cluster.restatectl(['config', 'set', '--log-provider', 'replicated', '--replication', '2', '--yes'])
  await vi.waitFor(expectSplit, eventually)
})

it('does not pass workers that have just restarted with an empty snapshot destination', async () => {
  await using store = await startObjectStore()
  await using cluster = await startCluster({
    driver: 'processes',
    env: {
      ...snapshotSettings(store),
      RESTATE_WORKER__SNAPSHOTS__SNAPSHOT_INTERVAL_NUM_RECORDS: '100000',
    },
  })
  await cluster.provision()
  await cluster.waitUntilServing()
  await using counter = await counterIn(cluster)
  await counter.callAll(cluster.node('n1'), 60_000)
  await operatorOf(() => cluster).ctl('snapshots', 'create', '--trim-log')
  await Promise.all(cluster.nodes.map((node) => node.stopGracefully()))
  const env = { RESTATE_WORKER__SNAPSHOTS__DESTINATION: 's3://snapshots/empty' }
  await Promise.all(cluster.nodes.map((node) => node.start({ env })))

  const addresses = cluster.addresses.join(',')
  const [impatient, patient] = await Promise.all([
    check(addresses, { args: ['--settle', '10s', '--select', 'health/trimmed-logs-have-snapshots'] }),
    check(addresses),
  ])
  expect(impatient.gate.exitCode, JSON.stringify(impatient.checks)).not.toBe(0)
  expect(patient.gate.exitCode).toBe(1)
  expect(findingOf(patient, 'health/trimmed-logs-have-snapshots').message).toBe('no-snapshot')
})

it('does not pass one of three nodes that have each provisioned themselves', async () => {
  // A node that asks another cluster while it starts can exit. So only the first lists the others, and it starts before them.
  const alone = { metadataAddresses: [], deferred: true }
  const env = { RESTATE_AUTO_PROVISION: 'true', RESTATE_DEFAULT_NUM_PARTITIONS: '2' }
  await using cluster = await startCluster({ driver: 'processes', nodes: [{}, alone, alone], env })
  await cluster.waitUntilServing({ settled: false })
  await Promise.all(cluster.nodes.slice(1).map((node) => node.start()))
  const report = await check(cluster.node('n1').address, { args: ['audit'] })
  expect(report.gate.exitCode).toBe(1)
  expect(causesIn(report)).toEqual(['provisioning/listed-nodes-joined missing N1'])
  expect(causesIn(await check(cluster.addresses.join(',')))).toEqual([
    'provisioning/one-cluster split cluster',
  ])
})

it('keeps the configured number of partitions if a cluster is provisioned as advised', async () => {
  await using cluster = await startCluster({
    driver: 'processes',
    nodes: 1,
    env: { RESTATE_DEFAULT_NUM_PARTITIONS: '3' },
  })
  const { address } = cluster.node('n1')
  const { actions } = findingOf(await check(address), 'provisioning/cluster-provisioned')
  const [command = ''] = actions.flatMap((action) => action.command ?? [])
  await cluster.restatectl([...command.split(' ').slice(1), '--yes'])
  await cluster.waitUntilServing({ settled: false })
  expect((await check(address)).cluster.partitions).toMatchObject({ count: 3 })
})

it('blames the split, and not the replication, if nodes that need two copies provision themselves', async () => {
  const alone = { metadataAddresses: [] }
  const env = {
    RESTATE_AUTO_PROVISION: 'true',
    RESTATE_DEFAULT_NUM_PARTITIONS: '2',
    RESTATE_DEFAULT_REPLICATION: '2',
  }
  await using cluster = await startCluster({ driver: 'processes', nodes: [alone, alone], env })
  for (const address of cluster.addresses)
    await until(`${address} lacks nodes`, async () => {
      const { findings } = await check(address, {
        args: ['consistency/replication-possible', '--settle', '0', '--confirm', 'off'],
      })
      return findings.length > 0
    })
  const report = await check(cluster.addresses.join(','))
  expect(causesIn(report)).toEqual(['provisioning/one-cluster split cluster'])
})

it('passes a node that provisions itself once the nodes that it lists have joined', async () => {
  await using cluster = await startCluster({
    driver: 'processes',
    nodes: [{ env: { RESTATE_AUTO_PROVISION: 'true' } }, { deferred: true }, { deferred: true }],
  })
  await solve(cluster, {
    faults: [
      {
        fault: 'A node has provisioned itself, and the nodes that it lists do not run',
        finds: ['provisioning/listed-nodes-joined missing'],
        byHand: { after: () => Promise.all(cluster.nodes.slice(1).map((node) => node.start())) },
      },
    ],
  })
})

it.each(availableVersions())('deletes only the newer of two equal subscriptions on %s', async (version) => {
  // Nothing listens on this port.
  const env = { RESTATE_INGRESS__KAFKA_CLUSTERS: '[{name="main",brokers=["PLAINTEXT://127.0.0.1:1"]}]' }
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, version, env })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  await using _ = await counterIn(cluster)
  const developer = developerAt(cluster.node('n1'))
  const subscribe = async (topic: string, options = {}) => {
    const body = { source: `kafka://main/${topic}`, sink: 'service://Counter/add', options }
    return ((await developer.admin('POST', '/subscriptions', body)) as { id: string }).id
  }
  const shared = { 'group.id': 'billing' }
  const kept = [await subscribe('orders'), await subscribe('bills', shared), await subscribe('bills', shared)]
  await solve(cluster, {
    args: ['services'],
    faults: [
      {
        fault: `A subscription is created again on Restate ${version}`,
        finds: ['services/subscriptions-unique duplicate'],
        provoke: async () => [
          await subscribe('orders'),
          await subscribe('orders'),
          await subscribe('orders'),
        ],
        repeat: true,
      },
    ],
  })
  const { subscriptions } = (await developer.admin('GET', '/subscriptions')) as {
    subscriptions: { id: string }[]
  }
  expect(subscriptions.map(({ id }) => id).toSorted()).toEqual(kept.toSorted())
})
