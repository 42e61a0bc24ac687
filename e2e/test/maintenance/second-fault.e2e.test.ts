// @module-tag advice
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, preflight } from '../../src/preflight.ts'
import { askToRemove, listNodesToRemove, loseNodes, removeNodes, startWithCounters } from './removal.ts'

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
    await rm(join(node.dataDir, 'log-store'), { recursive: true })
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
