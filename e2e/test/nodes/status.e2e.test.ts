// @module-tag depth
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { whileAtRest } from './at-rest.ts'
import { eventually } from '../../src/eventually.ts'
import { check, preflight, problems, stateOf, stepsText, type Report } from '../../src/preflight.ts'
import { listedServers, parseRestatectlStatus, statusInTheirShape, type Status } from './restatectl-status.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const statusOf = async (address: string, ...flags: readonly string[]): Promise<Status> => {
  const { stdout } = await preflight(['status', ...flags, '-s', address, '-o', 'json'])
  return JSON.parse(stdout) as Status
}

/** The checks that need gossip or metrics. They only run in an audit. */
const costlyChecks = [
  'consistency/gossip-matches-polling',
  'health/failure-detector-sees-peers',
  'health/memory-pools-have-room',
  'health/partitions-not-blocked',
  'health/storage-not-stalled',
]

/** What an audit of this cluster may download: 1.2 MB, and 450 kB for each of up to four further reads of the metrics. */
const maxAuditBytes = 3_000_000

/** The steps build on each other. Each leaves the cluster as the next one expects it. */
describe('a cluster of three nodes and 24 partitions', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let address = ''

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 3 })
    address = cluster.addresses[0] ?? ''
  })
  afterAll(() => cluster.stop())

  /** Leaders may move between the two reads, so it may take some attempts until both agree. */
  const expectSameStatus = () =>
    vi.waitFor(async () => {
      const theirs = await cluster.restatectl(['status', '--extra'])
      expect(statusInTheirShape(await statusOf(address))).toEqual(parseRestatectlStatus(theirs.stdout))
    }, eventually)

  /** Servers refresh their status every 5 s, so it may take some attempts until both agree, and until the rest is as expected. */
  const expectSameServers = (expectRest: (seen: Status['cluster']) => void) =>
    vi.waitFor(async () => {
      const [theirs, ours] = await Promise.all([
        cluster.restatectl(['metadata-server', 'list-servers']),
        statusOf(address, '--metadata'),
      ])
      const answering = (ours.cluster.metadata?.servers ?? []).filter(({ status }) => status !== null)
      expect(
        Object.fromEntries(
          answering.map(({ node, leader, applied, term }) => [node, [leader, applied, term]]),
        ),
      ).toEqual(listedServers(theirs.stdout))
      expectRest(ours.cluster)
    }, eventually)

  const audit = (...args: readonly string[]) => check(address, { args: ['audit', '--settle', '0', ...args] })

  /** packages/cli/test/simulated-costs.test.ts counts the RPCs. */
  const affordable = (what: string, report: Report): Report => {
    console.log(`an audit ${what}: ${Math.round(report.run.bytesReceived / 1_000)} kB`)
    expect(report.run.bytesReceived).toBeLessThanOrEqual(maxAuditBytes)
    return report
  }

  it('is reviewed before it is provisioned, and the printed command provisions it', async () => {
    const { lifecycle, provisioning } = (await statusOf(cluster.addresses.join(','))).cluster
    expect(lifecycle.state).toBe('unprovisioned')
    expect(provisioning?.lines.map(({ topic, status }) => `${topic}: ${status}`)).toEqual([
      'nodes: ok',
      'cluster name: ok',
      'roles: ok',
      'metadata addresses: ok',
      'versions: ok',
      'replication: ok',
    ])
    const [program, ...words] = provisioning?.plan?.command.split(' ') ?? []
    expect(program).toBe('restatectl')
    const { stdout } = await cluster.restatectl([...words, '--yes'])
    expect(stdout).toContain('successfully provisioned')
    await cluster.waitUntilServing({ settled: false })
    await vi.waitFor(async () => {
      const { partitions, logs } = (await statusOf(address)).cluster
      expect({ partitions: partitions?.count, led: partitions?.led, provider: logs?.provider }).toEqual({
        partitions: 24,
        led: 24,
        provider: 'replicated',
      })
    }, eventually)
  })

  it('has partitions that are stalled because nodes hang, which status shows immediately', async () => {
    // Two of three, so that no other node can take over their partitions before the status is read.
    const hanging = [cluster.node('n2'), cluster.node('n3')]
    for (const node of hanging) await node.pause()
    await vi.waitFor(async () => {
      const { stdout } = await preflight(['status', '-s', address])
      expect(stdout.split('\n')[1]).toMatch(
        /^ {2}(?:All|\d+ of) 24 partitions are stalled because n[23] \(N\d\) and n[23] \(N\d\) hang\. /,
      )
    }, eventually)
    for (const node of hanging) await node.resume()
  })

  it('is audited with reads alone', async () => {
    const report = affordable('of a healthy cluster', await whileAtRest(cluster, audit))
    const { run, verdict, checks } = report
    const notRun = checks.filter(({ outcome }) => !['pass', 'finding'].includes(outcome)).map(({ id }) => id)
    // This cluster uses neither TLS nor Kubernetes, has no memory limit, no history, no restarts and no subscriptions, and is younger than an hour.
    // It is read through a node. The machine may be slow.
    expect({ verdict, found: problems(report), notRun }).toEqual({
      verdict: 'ok',
      found: [],
      notRun: [
        'health/certificates-valid',
        'health/database-memory-fits',
        'health/leaders-stay',
        'health/limits-are-distant',
        'health/metadata-reads-are-quick',
        'health/metadata-writes-accepted',
        'health/no-restart-loop',
        'health/nodes-have-work',
        'health/nodes-stay-up',
        'health/pods-run',
        'health/pods-spread',
        'services/one-registry',
        'services/operator-ready',
        'services/subscriptions-deliver',
        'services/subscriptions-unique',
      ],
    })
    expect(checks.map(({ id }) => id)).toEqual(expect.arrayContaining(costlyChecks))
    expect(run.effects).toEqual(['linearizable-read', 'local-read'])
  })

  it('has its metrics and gossip read by an audit only', async () => {
    const { run, checks } = await check(address, { args: ['--settle', '0'] })
    const ids = new Set(checks.map(({ id }) => id))
    expect(costlyChecks.filter((id) => ids.has(id))).toEqual([])
    expect(run.bytesReceived).toBeLessThan(200_000)
    const status = await statusOf(address)
    expect(status.cluster.store).toBeNull()
    expect(status.run.bytesReceived).toBeLessThan(200_000)
  })

  it('is shown as in restatectl, with additional values from the metrics', async () => {
    await expectSameStatus()
    await expectSameServers(({ metadata, store }) => {
      expect(metadata?.servers?.map(({ behind }) => behind)).toEqual(['0', '0', '0'])
      for (const { firstIndex, applied, lastIndex } of metadata?.servers ?? []) {
        expect(BigInt(firstIndex ?? 0)).toBeLessThanOrEqual(BigInt(applied ?? 0) + 1n)
        expect(BigInt(applied ?? 0)).toBeLessThanOrEqual(BigInt(lastIndex ?? 0))
      }
      for (const { read, storage, failureDetector, fullestPool, metricsError } of store?.nodes ?? []) {
        expect({ failed: read.error, metricsError }).toEqual({ failed: null, metricsError: null })
        expect(read.tookMs).toBeGreaterThan(0)
        expect(storage).toMatchObject({ stopped: [], backgroundErrors: 0, writeStallSeconds: 0 })
        expect(failureDetector).toEqual({ alive: 3, others: 0, lonely: false })
        expect(fullestPool).not.toBeNull()
      }
      expect(store?.nodes).toHaveLength(3)
    })
  })

  it('is shown as in restatectl with a dead node, which is named', async () => {
    await cluster.node('n3').kill()
    await cluster.waitUntilServing({ settled: false })
    const dead = (await cluster.nodeIds()).get('n3')
    await expectSameStatus()
    await expectSameServers(({ metadata, store }) => {
      expect(metadata?.missing).toEqual([dead])
      const own = store?.nodes.find(({ node }) => node === dead)
      expect([own?.read.error?.code, own?.metricsError?.code, own?.storage]).toEqual([
        'RP2101',
        'RP2101',
        null,
      ])
      const others = store?.nodes.filter(({ node }) => node !== dead) ?? []
      expect(others.map(({ failureDetector }) => failureDetector)).toEqual([
        { alive: 2, others: 1, lonely: false },
        { alive: 2, others: 1, lonely: false },
      ])
    })
  })

  it('has the dead node as the cause of what the other nodes report about it', async () => {
    const report = affordable('with a node stopped', await audit())
    expect(stateOf(report, 'n3')).toBe('unreachable')
    const seen = report.findings.filter(({ check: id }) => id === 'health/failure-detector-sees-peers')
    const dead = (await cluster.nodeIds()).get('n3')
    const others = report.cluster.nodes.map(({ id }) => id).filter((id) => id !== dead)
    expect(new Set(seen.map(({ message }) => message))).toEqual(new Set(['too-few-alive']))
    expect(seen.flatMap(({ targets }) => targets.map(({ id }) => id)).sort()).toEqual(others)
    const cause = report.findings.find(({ check: id }) => id === 'health/node-alive')?.id
    expect(cause).toBeDefined()
    expect(seen.map(({ causedBy }) => causedBy)).toEqual(seen.map(() => cause))
    expect(report.gate.reasons.map(({ text }) => text).join()).toContain('health/node-alive')
    expect(report.gate.reasons.map(({ text }) => text).join()).not.toContain('failure-detector')
  })

  it('costs no more to audit with a gap in the partition table or without a metadata quorum', async () => {
    // In this order, because a gap moves nothing, but leaders move after a node has hung.
    await cluster.patchMetadata(
      'partition_table',
      '[{"op":"replace","path":"/partitions/1/1/key_range/end","value":900000000000000000}]',
    )
    const { findings } = affordable('with a gap in the partition table', await audit())
    expect(findings.map(({ check: id }) => id)).toContain('consistency/key-space-covered-once')
    await cluster.node('n2').pause()
    await vi.waitFor(async () => {
      const hung = affordable('with one node stopped and one hung', await audit('--rpc-timeout', '3s'))
      expect(stateOf(hung, 'n2')).toBe('hung')
    }, eventually)
  })
})

it('a node with a wrong metadata address gets no command to provision it', async () => {
  await using lonely = await startCluster({
    nodes: [{ metadataAddresses: ['http://127.0.0.1:9'] }],
  })
  const { provisioning, lifecycle } = (await statusOf(lonely.addresses.join(','))).cluster
  expect(provisioning?.lines.find(({ topic }) => topic === 'metadata addresses')?.status).toBe('warning')
  expect(provisioning?.plan).toBeNull()
  expect(stepsText(lifecycle.nextSteps)).not.toContain('restatectl provision')
})
