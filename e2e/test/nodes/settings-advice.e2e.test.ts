// @module-tag advice
import { startCluster } from '@restate-preflight/local-cluster'
import { expect, it, onTestFinished, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, preflight, problems, stepsText } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { startWitness } from '../../src/witness.ts'

/** Has no effect until the node loses its data. */
const eager = { RESTATE_AUTO_PROVISION: 'true' }

it('the advice about the replication and the settings of nodes solves its findings', async () => {
  await using cluster = await startCluster({ env: { RESTATE_DEFAULT_REPLICATION: '2' } })
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing()
  const { ctl, restart } = operatorOf(() => cluster)
  await solve(cluster, {
    counters: 'before-fault',
    faults: [
      {
        fault: 'Only one copy of logs and partitions is configured',
        finds: ['health/survives-node-loss partitions'],
        provoke: () => ctl('config', 'set', '--replication', '1'),
        // A leader that has just restarted may leave a segment with one copy, for which the finding has another step.
        repeat: true,
      },
      {
        fault: 'The replication was changed in the settings of a provisioned cluster',
        finds: ['provisioning/replication-applied ignored'],
        provoke: () =>
          restart('n3', {
            env: { ...eager, RESTATE_DEFAULT_REPLICATION: '2', RESTATE_GOSSIP_FAILURE_THRESHOLD: '12' },
          }),
        // It refers to the previous finding.
        byHand: {},
      },
      {
        fault: 'A node has another setting than the others',
        finds: ['consistency/settings-agree differs'],
        // The same node.
        byHand: { after: () => restart('n3') },
      },
      {
        fault: 'The databases of a node may use more memory than its process',
        finds: ['health/database-memory-fits too-large'],
        provoke: () => restart('n2', { env: { ...eager, RESTATE_PROCESS_TOTAL_MEMORY_SIZE: '128MB' } }),
        byHand: { after: () => restart('n2') },
      },
      {
        fault: 'Two nodes may provision a cluster on their own',
        finds: ['provisioning/auto-provision-limited several'],
        // Both have been restarted for the other faults.
        byHand: {},
      },
    ],
  })
})

it('the advice gives logs the configured replication if Restate does not', async () => {
  await using cluster = await startCluster({
    env: { RESTATE_DEFAULT_REPLICATION: '2', RESTATE_BIFROST__DISABLE_AUTO_IMPROVEMENT: 'true' },
  })
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing()
  const { ctl } = operatorOf(() => cluster)
  await solve(cluster, {
    counters: 'before-fault',
    faults: [
      {
        fault: 'Two logs keep a segment with one copy, although two are configured',
        finds: ['health/survives-node-loss partitions'],
        provoke: () => ctl('logs', 'reconfigure', '--log-id', '1', '--log-id', '3', '--replication', '1'),
      },
    ],
  })
  await solve(cluster, {
    counters: 'before-fault',
    faults: [
      {
        fault: 'The logs keep their segments after the replication was raised',
        finds: ['consistency/replication-as-configured logs-differ'],
        provoke: () => ctl('config', 'set', '--log-replication', '3'),
      },
    ],
  })
})

const survives = 'health/survives-node-loss'

/** Logs are created on two log servers. The others then join without the role `worker`, so that no new leader starts a segment. */
const growCluster = async (env: Readonly<Record<string, string>>, late: number, partitions = 4) => {
  const logServer = { deferred: true, env: { RESTATE_ROLES: '["log-server","metadata-server"]' } }
  const nodes = [{}, {}, ...Array.from({ length: late }, () => logServer)]
  const cluster = await startCluster({ nodes, env })
  onTestFinished(() => cluster.stop())
  await cluster.provision({ partitions, logReplication: 2, partitionReplication: 2 })
  await cluster.waitUntilServing()
  const witness = await startWitness(cluster)
  onTestFinished(() => witness[Symbol.asyncDispose]())
  await Promise.all(cluster.nodes.slice(2).map((node) => node.start()))
  const joined =
    "select name from nodes where storage_state = 'read-write' and metadata_server_state = 'member'"
  await expect.poll(() => cluster.sql(joined), eventually).toHaveLength(nodes.length)
  const { address } = cluster.node('n1')
  const askToStop = async (...args: readonly string[]) =>
    (await preflight(['can-i', 'stop', 'n2', '-s', address, ...args])).exitCode
  return { cluster, witness, address, askToStop, ctl: operatorOf(() => cluster).ctl }
}

const keepsSegments = { RESTATE_BIFROST__DISABLE_AUTO_IMPROVEMENT: 'true' }

it('reports a log on two of three log servers, whose calls stop with one of them', async () => {
  const { cluster, witness, address, askToStop, ctl } = await growCluster(keepsSegments, 1)
  await ctl('logs', 'reconfigure', '--log-id', '1-3')
  const report = await check(address)
  expect(report.cluster.impact.effect).not.toContain('Survives the loss of any one node')
  expect(findingOf(report, survives).summary).toBe('A single failure would stop partition 0')
  expect([report.gate.exitCode, await askToStop()]).toEqual([1, 5])
  await cluster.node('n2').kill()
  expect(await witness.tally.call([cluster.node('n1')], 30_000)).toMatch(/calls fail or hang/)
})

it('the advice gives only the narrow logs the configured number of log servers', async () => {
  const { cluster, witness, address, askToStop, ctl } = await growCluster(keepsSegments, 2)
  await ctl('config', 'set', '--log-default-nodeset-size', '4')
  await ctl('logs', 'reconfigure', '--log-id', '0', '--log-id', '2')
  const finding = await vi.waitFor(async () => {
    const found = findingOf(await check(address), survives)
    expect(stepsText(found.actions)).toContain('logs reconfigure --log-id 1 --log-id 3 --nodeset')
    return found
  }, eventually)
  await followAdvice(finding)
  const tails = await cluster.sql('select nodeset from logs_tail_segments order by log_id')
  expect(tails.map(({ nodeset }) => String(nodeset).match(/N\d/g)?.length)).toEqual([3, 4, 3, 4])
  expect(problems(await check(address, { args: [survives] }))).toEqual([])
  expect(await askToStop('--wait', '2m')).toBe(0)
  await cluster.node('n2').kill()
  await witness.expectCalls()
})

it('reports nothing while Restate widens the logs after a log server has joined', async () => {
  const { address } = await growCluster({}, 1, 24)
  expect(problems(await check(address, { args: [survives] }))).toEqual([])
})
