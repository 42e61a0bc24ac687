import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, it } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, preflight, stepsText } from '../../src/preflight.ts'
import {
  askToRemove,
  followSteps,
  listNodesToRemove,
  loseNodes,
  removeNodes,
  startWithCounters,
} from './removal.ts'

describe('following the output keeps all calls and all state', () => {
  it('if two of five nodes are gone', async () => {
    const { cluster, witness } = await startWithCounters(
      { nodes: 5 },
      { logReplication: 3, partitionReplication: 3, partitions: 2 },
    )
    await loseNodes(cluster, 'n4', 'n5')
    const both = listNodesToRemove((await askToRemove(cluster, 'n4')).nextSteps)
    expect(both).toHaveLength(2)
    await removeNodes(cluster, ...both)
    await witness.expectCallsAcrossRestart()
  })

  it('if one of three nodes with three copies is gone', async () => {
    const { cluster, witness } = await startWithCounters({}, { logReplication: 3, partitionReplication: 3 })
    await loseNodes(cluster, 'n3')
    await removeNodes(cluster, 'n3')
    await witness.expectCallsAcrossRestart()
  })

  it('if a node has lost its log data, and another one is read-only', async () => {
    const { cluster, witness } = await startWithCounters()
    const { ctl, idOf } = operatorOf(() => cluster)
    await ctl('nodes', 'set-storage-state', '--nodes', await idOf('n2'), '--storage-state', 'read-only')
    const node = cluster.node('n3')
    await node.kill()
    await rm(join(node.dataDir ?? '', 'log-store'), { recursive: true })
    await node.start().catch(() => undefined)
    await node.untilGone()
    const id = 'health/log-storage-intact'
    const { actions } = findingOf(await check(cluster.node('n1').address, { args: [id] }), id)
    await removeNodes(cluster, ...listNodesToRemove(actions))
    await witness.expectCallsAcrossRestart()
  })

  it('while the only node of a zone reboots, and the settings ask for two zones', async () => {
    const { cluster, witness } = await startWithCounters({
      nodes: ['eu.a', 'eu.a', 'eu.b'].map((location) => ({ env: { RESTATE_LOCATION: location } })),
      env: { RESTATE_DEFAULT_REPLICATION: '{zone: 2}' },
    })
    await loseNodes(cluster, 'n3')
    const { findings } = await check(cluster.node('n1').address, { args: ['audit'] })
    expect(findings.map((finding) => finding.check)).toContain('provisioning/replication-applied')
    for (const finding of findings) await followAdvice(finding)
    await witness.expectCallsAcrossRestart()
  })

  it.each(['ahead of', 'behind'])('if the snapshots from before a restore are %s the logs', async (where) => {
    const { cluster, witness } = await startWithCounters()
    const { ctl, restart } = operatorOf(() => cluster)
    const disks = cluster.nodes.map(({ dataDir = '' }) => dataDir)
    const { counts } = witness.tally
    for (const node of cluster.nodes) await node.pause()
    for (const disk of disks) await execa('cp', ['-a', disk, `${disk}.backup`])
    for (const node of cluster.nodes) await node.resume()
    for (let round = 0; round < 5; round++) await witness.expectCalls()
    await ctl('snapshots', 'create')
    for (const node of cluster.nodes) await node.kill()
    for (const disk of disks) await execa('sh', ['-c', 'rm -r "$0" && mv "$0.backup" "$0"', disk])
    await Promise.all(cluster.nodes.map((node) => node.start()))
    witness.tally.counts = counts
    await witness.expectCalls()
    await cluster.waitUntilServing()

    if (where === 'behind') {
      // Other objects let the logs grow, so that a replica from the old snapshot would show in the counters.
      for (let key = 0; key < 600; key++)
        await fetch(`${cluster.node('n1').ingressUrl}/Counter/other-${key}/add`, { method: 'POST' })
    } else {
      await followSteps(await askToRemove(cluster, 'n1'))
      const id = 'health/snapshots-taken'
      const audit = () => check(cluster.node('n1').address, { args: [id, '--confirm', 'off'] })
      await expect
        .poll(async () => (await audit()).findings, eventually)
        .toMatchObject([{ message: 'ahead-of-log' }])
      const steps = stepsText((await askToRemove(cluster, 'n1')).nextSteps)
      expect(steps).toContain(`explain ${id}`)
      expect(steps).not.toContain('restatectl')
      const { actions } = findingOf(await audit(), id)
      const restarts = actions.findIndex(({ text }) => text.includes('to an empty prefix'))
      await followAdvice({ actions: actions.slice(0, restarts) })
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
        await restart(name, { env: { RESTATE_WORKER__SNAPSHOTS__DESTINATION: 's3://snapshots/restored' } })
        await cluster.waitUntilServing({ settled: false })
      }
      await followAdvice({ actions: actions.slice(restarts) })
      const frozen = 'consistency/nothing-frozen'
      await followAdvice(findingOf(await check(cluster.node('n1').address, { args: [frozen] }), frozen))
    }
    // The question goes to the node that leaves.
    await removeNodes(cluster, 'n1')
    await witness.expectCallsAcrossRestart()
  })
})

it('serves with a member that was drained, and has given up its worker role', async () => {
  const { cluster, witness } = await startWithCounters()
  const { ctl, idOf, restart } = operatorOf(() => cluster)
  const waitFor = (goal: string) =>
    preflight(['wait', '--for', goal, '--timeout', '90s', '-s', cluster.node('n1').address])
  await ctl('nodes', 'set-worker-state', '--nodes', await idOf('n2'), '--worker-state', 'draining')
  await waitFor('consistency/replicas-settled')
  await restart('n2', { env: { RESTATE_ROLES: '["admin","log-server","metadata-server","http-ingress"]' } })
  await witness.expectCalls()
  for (const goal of ['serving', 'service:Counter'])
    expect(await waitFor(goal)).toMatchObject({ exitCode: 0 })
})
