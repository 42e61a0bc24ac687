// @module-tag advice
import { writeFile } from 'node:fs/promises'
import { type LocalCluster, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { etcd, startEtcd } from '../../src/etcd.ts'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, fixture, preflight, stepsText } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { startWitness } from '../../src/witness.ts'

const roles = ['worker', 'admin', 'log-server', 'http-ingress']
const withRoles = (...more: string[]) => ({ RESTATE_ROLES: JSON.stringify([...roles, ...more]) })

/** Our exit code for a new service of this size, and the status with which Restate then answers. */
const askAndRegister = async (cluster: LocalCluster, name: string, bytes: number) => {
  const { address, adminUrl } = cluster.node('n1')
  await using endpoint = await serveServices([
    service({ name, metadata: { notes: 'x'.repeat(bytes) }, handlers: { run: async () => 1 } }),
  ])
  const { exitCode } = await preflight(['can-i', 'register', endpoint.uri, '-s', address])
  const { status } = await fetch(`${adminUrl}/deployments`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ uri: endpoint.uri }),
  })
  return [exitCode, status]
}

// Skipped only if etcd is not installed, which the output shows, and never with CI=true.
it.skipIf(etcd.skip)(
  'foresees that a registration fails if etcd has no room, or has lost changes',
  async () => {
    await using store = await startEtcd()
    await using cluster = await startCluster({
      driver: 'processes',
      nodes: 1,
      env: { ...store.env, ...withRoles() },
    })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    const find = async (id: string, ...args: string[]) =>
      findingOf(await check(cluster.addresses.join(), { args: [id, ...args] }), id)
    expect(await askAndRegister(cluster, 'A', 500_000)).toEqual([0, 201])
    const restore = await store.backUp('schema_registry')
    for (const name of ['B', 'C']) expect(await askAndRegister(cluster, name, 500_000)).toEqual([0, 201])
    expect(await askAndRegister(cluster, 'D', 100_000)).toEqual([5, 500])
    expect(await find('health/metadata-values-fit')).toMatchObject({
      severity: 'medium',
      details: expect.stringContaining('assumed'),
    })
    await writeFile(fixture('etcd.yaml'), 'etcdMaxRequestBytes: 1.5MiB')
    expect(await find('health/metadata-values-fit', '--config', fixture('etcd.yaml'))).toMatchObject({
      severity: 'high',
    })

    await restore()
    expect(await askAndRegister(cluster, 'E', 1)).toEqual([5, 500])
    // A repair is withheld while a node has just started.
    await expect
      .poll(async () => stepsText((await find('consistency/cache-not-ahead')).actions), eventually)
      .toContain('metadata put')
    await followAdvice(await find('consistency/cache-not-ahead'))
    await operatorOf(() => cluster).restart('n1')
    await cluster.waitUntilServing({ settled: false })
    expect((await fetch(`${cluster.node('n1').adminUrl}/services/C`)).status).toBe(200)
    expect(await askAndRegister(cluster, 'E', 1)).toEqual([0, 201])
  },
)

it('fails a cluster without partitions, whose calls work after the advice', async () => {
  const env = { RESTATE_DEFAULT_NUM_PARTITIONS: '0', RESTATE_AUTO_PROVISION: 'true' }
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, env })
  const { ctl } = operatorOf(() => cluster)
  await expect.poll(() => ctl('config', 'get'), eventually).toMatch(/partitions: 0/)
  const report = await check(cluster.addresses.join())
  expect(report.gate.exitCode).toBe(1)
  await followAdvice(findingOf(report, 'provisioning/provisioning-complete'))
  await using witness = await startWitness(cluster)
  await witness.expectCallsAcrossRestart()
})

it('completes a provisioning that has only written nodes_config', async () => {
  const env = { RESTATE_DEFAULT_NUM_PARTITIONS: '2' }
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, env })
  const { restart } = operatorOf(() => cluster)
  // Without the other roles, nothing builds on the keys that are deleted.
  await restart('n1', { env: { RESTATE_ROLES: '["metadata-server"]' } })
  await cluster.restatectl(['provision', '--yes'])
  for (const key of ['partition_table', 'bifrost_config'])
    await vi.waitFor(() => cluster.deleteMetadata(key), eventually)
  await restart('n1')
  await solve(cluster, {
    counters: 'after-repair',
    faults: [
      { fault: 'Provisioning was interrupted', finds: ['provisioning/provisioning-complete keys-missing'] },
    ],
  })
})

it('fails a voter without its role, which votes again after the advice', async () => {
  await using cluster = await startCluster({ driver: 'processes', nodes: 3 })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const { ctl, restart } = operatorOf(() => cluster)
  const countVoters = async () => (await ctl('metadata-server', 'list-servers')).match(/ Member /g)?.length
  await expect.poll(countVoters, eventually).toBe(3)
  const servers = { RESTATE_METADATA_CLIENT__ADDRESSES: JSON.stringify(cluster.addresses.slice(0, 2)) }
  await restart('n3', { env: { ...withRoles(), ...servers } })
  await expect.poll(() => ctl('nodes', 'list'), eventually).toMatch(/ n3 (?!.*metadata-server)/)
  const report = await check(cluster.addresses.join())
  expect(report.gate.exitCode).toBe(1)
  expect(findingOf(report, 'consistency/members-match-nodes-config')).toMatchObject({
    message: 'role-missing',
    causedBy: null,
  })
  await restart('n3', { env: withRoles('metadata-server') })
  await expect.poll(countVoters, eventually).toBe(3)
})
