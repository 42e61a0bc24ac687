// @module-tag depth
/** Damage to the content of `schema_registry` that its version does not show. The tests follow one cluster, in their order. */
import { developerAt, type LocalCluster, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { etcd, startEtcd } from '../../src/etcd.ts'
import { eventually } from '../../src/eventually.ts'
import { check, findingOf, preflight, problems, stepsText } from '../../src/preflight.ts'
import { patientGossip } from '../gate/healthy-setups.ts'

const key = 'schema_registry'
const comparison = 'consistency/same-version-same-body'

// Skipped only if etcd is not installed, which the output shows, and never with CI=true.
describe.skipIf(etcd.skip !== undefined)('the registry of a cluster with etcd', () => {
  const resources = new AsyncDisposableStack()
  let cluster: LocalCluster

  beforeAll(async () => {
    const store = resources.use(await startEtcd())
    const roles = '["worker","admin","log-server","http-ingress"]'
    const env = { ...store.env, ...patientGossip, RESTATE_ROLES: roles }
    cluster = resources.use(await startCluster({ driver: 'processes', nodes: 3, env }))
    await cluster.provision({ partitions: 2, partitionReplication: 3 })
    await cluster.waitUntilServing()
  })
  afterAll(() => resources.disposeAsync())

  const developer = (node = 'n1') => developerAt(cluster.node(node))
  const serve = async (answer: string, ...names: readonly string[]) =>
    resources.use(
      await serveServices(names.map((name) => service({ name, handlers: { run: async () => answer } }))),
    )
  const audit = (...args: readonly string[]) => check(cluster.addresses.join(), { args: ['audit', ...args] })
  const canRestart = async (...args: readonly string[]) =>
    (await preflight(['can-i', 'restart', 'n1', '-s', cluster.addresses.join(), ...args])).exitCode
  const callEachNode = (target: string) =>
    Promise.all(cluster.nodes.map(({ name }) => developer(name).call(target)))

  it('is no finding while deployments are being registered', async () => {
    const ending = new AbortController()
    const keepRegistering = async (): Promise<void> => {
      const endpoint = await serve('busy', 'Busy')
      while (!ending.signal.aborted) await developer().register(endpoint, { force: true })
    }
    await developer().register(await serve('first', 'First'))
    const registering = keepRegistering()
    const report = await check(cluster.addresses.join(), { args: [comparison, '--settle', '0s'] }).finally(
      () => ending.abort(),
    )
    await registering
    expect(report.checks.find(({ id }) => id === comparison)?.outcome).toBe('pass')
  })

  it('forbids restarts after a restore whose version was raised by hand, until the advice is followed', async () => {
    const backup = (await cluster.getMetadata(key)) ?? expect.unreachable()
    await developer().register(await serve('lost', 'Lost'))
    await vi.waitFor(() => callEachNode('Lost/run'), eventually)
    await cluster.putMetadata(key, backup)
    await cluster.restatectl(['metadata', 'patch', '--key', key, '--patch', '[]'])

    const report = await audit()
    expect([report.grade.letter, problems(report)]).toEqual(['F', [`${comparison} bodies-differ ${key}`]])
    expect(await canRestart()).toBe(5)

    // Without the ban, this happens to each node.
    await cluster.node('n1').stopGracefully()
    await cluster.node('n1').start({ keepsEnv: true })
    await cluster.waitUntilServing()
    await expect(developer().call('Lost/run')).rejects.toThrow(': 404 ')
    const finding = await vi.waitFor(async () => {
      const found = findingOf(await audit(), comparison)
      // Writes are withheld while a node has just started.
      expect(stepsText(found.actions)).toContain('metadata put')
      return found
    }, eventually)

    await followAdvice(finding)
    await vi.waitFor(() => callEachNode('Lost/run'), eventually)
    expect(await canRestart('--wait', '2m')).toBe(0)
  })

  it('has two latest deployments after an update with overwrite, until the advice is followed', async () => {
    const [meant, other] = [await serve('meant', 'Tied'), await serve('other', 'Other')]
    await developer().register(meant)
    const id = await developer().register(other)
    const { uri } = await serve('other', 'Other', 'Tied')
    await developer().admin('PATCH', `/deployments/${id}`, { uri, overwrite: true })
    const readLatest = async ({ name }: { readonly name: string }) =>
      ((await developer(name).admin('GET', '/services/Tied')) as { readonly deployment_id: string })
        .deployment_id
    // Each node picks again after each change of the registry.
    await vi.waitFor(async () => {
      await developer().admin('PATCH', '/services/First', { public: true })
      await vi.waitFor(async () => {
        const compared = await preflight([
          'metadata',
          'diff',
          'n2',
          'n3',
          '--key',
          key,
          '-s',
          cluster.addresses.join(),
        ])
        expect(compared.exitCode).toBe(0)
      }, eventually)
      expect(new Set(await Promise.all(cluster.nodes.map(readLatest))).size).toBe(2)
    }, eventually)

    const finding = findingOf(await audit(), 'services/one-latest-deployment')
    expect(finding.summary).toBe('Tied has more than one latest deployment')
    expect(finding.details).toContain(`${id} at ${uri}`)
    const viaAdminApi = await preflight(['check', '--admin-url', cluster.node('n1').adminUrl])
    expect([viaAdminApi.exitCode, viaAdminApi.stdout]).toEqual([1, expect.stringContaining(finding.summary)])

    await followAdvice(finding, { URL: meant.uri })
    await vi.waitFor(
      async () => expect(await callEachNode('Tied/run')).toEqual(['meant', 'meant', 'meant']),
      eventually,
    )
    expect(problems(await audit())).toEqual([])
  })
})
