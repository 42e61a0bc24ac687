// @module-tag advice
import { type LocalCluster, serveRestarts } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { describe, expect, it } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, fixture, preflight, stepsText } from '../../src/preflight.ts'
import {
  type Answer,
  askToRemove,
  followSteps,
  loseNodes,
  removeNodes,
  startWithCounters,
} from './removal.ts'

/** The bucket keeps snapshots with counts that the restore has undone. */
const startRestored = async () => {
  const { cluster, witness } = await startWithCounters()
  const disks = cluster.nodes.map(({ dataDir }) => dataDir)
  const { counts } = witness.tally
  for (const node of cluster.nodes) await node.pause()
  for (const disk of disks) await execa('cp', ['-a', disk, `${disk}.backup`])
  for (const node of cluster.nodes) await node.resume()
  for (let round = 0; round < 5; round++) await witness.expectCalls()
  await operatorOf(() => cluster).ctl('snapshots', 'create')
  for (const node of cluster.nodes) await node.kill()
  for (const disk of disks) await execa('sh', ['-c', 'rm -r "$0" && mv "$0.backup" "$0"', disk])
  await Promise.all(cluster.nodes.map((node) => node.start()))
  witness.tally.counts = counts
  await witness.expectCalls()
  await cluster.waitUntilServing()
  return { cluster, witness }
}

/** Other objects let the logs grow, so that a replica from the old snapshot would show in the counters. */
const growLogs = async (cluster: LocalCluster) => {
  for (let key = 0; key < 600; key++)
    await fetch(`${cluster.node('n1').ingressUrl}/Counter/other-${key}/add`, { method: 'POST' })
}

const restartWithEmptyPrefix = async (cluster: LocalCluster) => {
  const env = { RESTATE_WORKER__SNAPSHOTS__DESTINATION: 's3://snapshots/restored' }
  for (const { name } of cluster.nodes) {
    const allowed = await preflight([
      'can-i',
      'restart',
      name,
      '--wait',
      '2m',
      '-s',
      cluster.addresses.join(),
    ])
    expect(allowed.exitCode, allowed.stdout).toBe(0)
    await operatorOf(() => cluster).restart(name, { env })
    await cluster.waitUntilServing({ settled: false })
  }
}

const endFreeze = async (cluster: LocalCluster) => {
  const id = 'consistency/nothing-frozen'
  await followAdvice(findingOf(await check(cluster.node('n1').address, { args: [id] }), id))
}

describe('after a restore that has kept the prefix of the snapshots, all calls and all state survive', () => {
  it('the output of `can-i remove`, while the snapshots are ahead of the logs', async () => {
    const { cluster, witness } = await startRestored()
    await followSteps(await askToRemove(cluster, 'n1'))
    const id = 'health/snapshots-taken'
    const audit = () => check(cluster.node('n1').address, { args: [id, '--confirm', 'off'] })
    await expect
      .poll(async () => (await audit()).findings, eventually)
      .toMatchObject([{ message: 'ahead-of-log' }])
    const steps = stepsText((await askToRemove(cluster, 'n1')).nextSteps)
    expect(steps).toContain('explain recover')
    expect(steps).not.toContain('restatectl')
    const { actions } = findingOf(await audit(), id)
    const restarts = actions.findIndex(({ text }) => text.includes('to an empty prefix'))
    await followAdvice({ actions: actions.slice(0, restarts) })
    await restartWithEmptyPrefix(cluster)
    await followAdvice({ actions: actions.slice(restarts) })
    await endFreeze(cluster)
    // The question goes to the node that leaves.
    await removeNodes(cluster, 'n1')
    await witness.expectCallsAcrossRestart()
  })

  it('a plan, which waits for the freeze while the snapshots are ahead of the logs', async () => {
    const { cluster, witness } = await startRestored()
    const { ctl } = operatorOf(() => cluster)
    // Without a schedule, a leader only looks into the repository when it takes a snapshot.
    await ctl('snapshots', 'create')
    const findAhead = `select distinct partition_id from partition_state where archived_log_lsn > applied_log_lsn`
    await expect.poll(() => cluster.sql(findAhead), eventually).toHaveLength(4)
    await using restarts = await serveRestarts(cluster)
    const { exitCode, stdout } = await preflight([
      ...['plan', 'rolling-restart', '-s', cluster.addresses.join(), '-o', 'json', '--wait', '5s'],
      ...['--run', restarts.command, '--state', fixture('restored-plan.json')],
    ])
    expect(exitCode, stdout).toBe(4)
    const { done, nextSteps } = JSON.parse(stdout) as Answer & { done: string[] }
    expect(done).toEqual([])
    await followSteps({ nextSteps })
    await restartWithEmptyPrefix(cluster)
    await ctl('snapshots', 'create')
    await endFreeze(cluster)
    await witness.expectCallsAcrossRestart()
  })

  it('the output of `can-i remove`, once the logs have passed the snapshots', async () => {
    const { cluster, witness } = await startRestored()
    await growLogs(cluster)
    await removeNodes(cluster, 'n1')
    await witness.expectCallsAcrossRestart()
  })

  it('the steps of the guide to recovery and the loss of a node, once the logs have passed the snapshots', async () => {
    const { cluster, witness } = await startRestored()
    const { ctl, idOf, replicasOf } = operatorOf(() => cluster)
    await growLogs(cluster)
    await ctl('partitions', 'placement', 'freeze', '--reason', 'restore', '0-3')
    await restartWithEmptyPrefix(cluster)
    await ctl('snapshots', 'create')
    await endFreeze(cluster)
    const lost = await idOf('n3')
    await loseNodes(cluster, 'n3')
    for (let partition = 0; partition < 4; partition++)
      await expect.poll(() => replicasOf(partition), eventually).not.toContain(lost)
    // The new replicas have started from snapshots. Their state only shows while they lead.
    for (const name of ['n1', 'n2']) {
      const id = await idOf(name)
      await ctl('partitions', 'leadership', 'pin', '--node', id, '0-3')
      const findOthers = `select partition_id from partition_state where effective_mode = 'Leader' and plain_node_id <> '${id}'`
      await expect.poll(() => cluster.sql(findOthers), eventually).toEqual([])
      await witness.expectCalls()
    }
    await witness.expectCallsAcrossRestart()
  })
})
