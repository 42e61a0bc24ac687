// @module-tag clusters
// @module-tag slow
import { setTimeout as delay } from 'node:timers/promises'
import { lacksServer, startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  check,
  findingOf,
  fixture,
  isRecording,
  preflight,
  problems,
  type Report,
} from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

/** One cluster. Its metadata is changed, then damaged in several ways. Each step leaves it as the next one expects it. */
describe.skipIf(lacksServer('1.6.2'))('the consistency checks on a real cluster', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let address = ''
  const healthy = () => ['--since', fixture('metadata-healthy.json')]
  const run = async (...args: readonly string[]) => {
    const result = await cluster.restatectl(args)
    expect(`${result.stdout}${result.stderr}`).not.toMatch(/\[ERR\]|error:/)
    return result
  }

  const epoch = async () => (await cluster.restatectl(['metadata', 'get', '--key', 'pp_epoch_0'])).stdout

  beforeAll(async () => {
    cluster = await startCluster({
      driver: 'processes',
      // A 1.6 server cannot run partitions that 1.8 has led.
      version: '1.7.12',
      nodes: [
        { name: 'n1' },
        { name: 'n2' },
        { name: 'n3' },
        { name: 'old', version: '1.6.2', roles: ['worker', 'log-server'], deferred: true },
      ],
    })
    address = cluster.addresses[0] ?? ''
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing({ settled: isRecording })
  })
  afterAll(() => cluster.stop())

  it('find nothing in a healthy cluster, even with an unknown metadata key', async () => {
    await cluster.putMetadata('not-of-restate', { version: 7, bytes: Buffer.from('junk') })
    const report = await check(address, { scenario: 'metadata-healthy' })
    expect(problems(report)).toEqual([])
    expect(consistencyOf(report)).toEqual([])
  })

  it('give no false alarm while settings are written and leaders move', async () => {
    const moving = new AbortController()
    const moves = moveLeaders(cluster, moving.signal)
    // In parallel, because each run re-checks changing values for up to 30 s.
    const audits = Array.from({ length: 10 }, async (_, audit) => {
      await delay(audit * 700)
      // With two replicas, some leaders are really pinned to a node without one, on a slow machine for several seconds.
      const args = [...healthy(), '--select', 'consistency/*', '--skip', 'consistency/pins-can-hold']
      const report = await check(address, { args })
      return problems(report).map((problem) => `audit ${audit}: ${problem}`)
    })
    const found = (await Promise.all(audits)).flat()
    moving.abort()
    expect(await moves).toBeGreaterThan(3)
    expect(found).toEqual([])
  })

  it('find nothing after a member left the metadata store and came back', async () => {
    const id = (await cluster.nodeIds()).get('n3') ?? ''
    await run('metadata-server', 'remove-node', id, '--yes')
    const without = await check(address, { args: [...healthy(), '--skip', 'health/*'] })
    expect(consistencyOf(without)).toEqual([])
    await run('metadata-server', 'add-node', id, '--yes')
    const back = await check(address, { scenario: 'member-readded', args: healthy() })
    expect(consistencyOf(back)).toEqual([])
  })

  it('do not report older metadata while the metadata leader is stopped', async () => {
    const { stdout } = await cluster.restatectl(['metadata-server', 'list-servers'])
    const id = /^\s*N\d+\s+Member\s+v\d+\s+(N\d+)\b/m.exec(stdout)?.[1]
    const name = [...(await cluster.nodeIds())].find(([, each]) => each === id)?.[0] ?? ''
    const leader = cluster.node(name)
    await leader.pause()
    const [other = ''] = cluster.addresses.filter((each) => each !== leader.address)
    const args = [...healthy(), '--rpc-timeout', '3s']
    const report = await check(other, { scenario: 'metadata-leader-stopped', args })
    await leader.resume()
    expect(problems(report)).toContain(`health/node-alive hung ${id}`)
    expect(report.cluster.lifecycle.state).toMatch(/^(metadata-unavailable|degraded)$/)
    expect(consistencyOf(report)).toEqual([])
    await cluster.waitUntilServing({ settled: false })
  })

  it('report an epoch that cannot be decoded, with its key and the position', async () => {
    const key = 'pp_epoch_1'
    const before = await cluster.getMetadata(key)
    if (before === undefined) throw new Error(`there is no ${key}`)
    await cluster.putMetadata(key, { version: before.version, bytes: Buffer.from('junk') })
    const report = await check(address, { scenario: 'epoch-undecodable', args: healthy() })
    const finding = findingOf(report, 'consistency/metadata-decodable')
    expect(finding).toMatchObject({
      message: 'undecodable',
      severity: 'critical',
      confirmation: 'not-needed',
    })
    expect(finding.targets).toEqual([{ kind: 'metadata-key', id: key }])
    expect(finding.details).toMatch(/pp_epoch_1, version \d+, codec 106 \(unknown\): .*, at \$, byte 0/)
    await solve(cluster, {
      args: ['consistency/metadata-decodable'],
      faults: [
        {
          fault: 'The epoch of a partition was overwritten',
          finds: ['consistency/metadata-decodable undecodable'],
          byHand: { before: () => cluster.putMetadata(key, before) },
        },
      ],
    })
  })

  it('report which features of the cluster an old server dropped', async () => {
    const old = cluster.node('old')
    await old.start()
    await cluster.waitUntilServing({ settled: false })
    const id = (await cluster.nodeIds()).get('old') ?? ''
    const report = await check(address, { scenario: 'features-lost', args: healthy() })
    const finding = findingOf(report, 'consistency/features-kept')
    expect(finding).toMatchObject({
      message: 'features-lost',
      severity: 'critical',
      confirmation: 'confirmed',
    })
    expect(finding.targets).toEqual([
      { kind: 'cluster', id: 'cluster' },
      { kind: 'node', id },
    ])
    expect(finding.details).toMatch(
      new RegExp(`has these features: none\\. .* old \\(${id}\\) with 1\\.6\\.2`),
    )
  })

  it('report that an old server dropped a freeze when it became the leader', async () => {
    const old = cluster.node('old')
    const id = (await cluster.nodeIds()).get('old') ?? ''
    await run('partitions', 'placement', 'set', '0', '--replicas', `${id},N1`, '--yes')
    await run('partitions', 'leadership', 'pin', '--node', id, '0', '--yes')
    await until('the node leads', async () => leaderIn(await epoch()) === id, { timeoutMs: 120_000 })
    await run('partitions', 'placement', 'freeze', '--reason', 'a test', '0', '--yes')
    await check(address, { scenario: 'placement-frozen' })
    // It claims the partition again, and writes back only the fields that it knows.
    await old.kill()
    await old.start()
    await until('the freeze has ended', async () => !(await epoch()).includes('freeze'), {
      timeoutMs: 120_000,
    })
    const report = await check(address, {
      scenario: 'freeze-lost',
      args: ['--since', fixture('placement-frozen.json')],
    })
    const finding = findingOf(report, 'consistency/policies-kept')
    expect(finding).toMatchObject({ message: 'freeze-lost', severity: 'critical', confirmation: 'confirmed' })
    expect(finding.targets.map((target) => target.id).toSorted()).toEqual(['0', id, 'pp_epoch_0'].toSorted())
    expect(finding.details).toMatch(new RegExp(`has no policy\\. .* old \\(${id}\\) with 1\\.6\\.2`))
  })

  it('are solved by an upgrade of the old server, and the commands that restore what it dropped', async () => {
    const upgrade = async () => {
      await cluster.node('old').kill()
      await cluster.node('old').start({ version: '1.7.12' })
    }
    await solve(cluster, {
      args: [
        ...['consistency/policies-kept', 'consistency/features-kept'],
        ...['--since', fixture('placement-frozen.json')],
      ],
      counters: 'before-fault',
      faults: [
        {
          fault: 'An old server became the leader of a partition whose placement is frozen',
          finds: ['consistency/policies-kept freeze-lost'],
          choices: { REASON: 'test' },
          byHand: { before: upgrade },
        },
        // The same upgrade.
        {
          fault: 'An old server became the leader of a partition whose leader is pinned',
          finds: ['consistency/policies-kept policy-lost'],
          choices: { NODE: (await cluster.nodeIds()).get('old') ?? '' },
          byHand: {},
        },
        {
          fault: 'An old server is the last one that wrote nodes_config',
          finds: ['consistency/features-kept features-unknown'],
          byHand: {},
        },
      ],
    })
    expect(await epoch()).toContain('freeze')
    const restoreFeatures = async () => {
      const report = await check(address, { args: ['consistency/features-kept', ...healthy()] })
      const value = /it had (.*?)\./
        .exec(findingOf(report, 'consistency/features-kept').details)?.[1]
        ?.split(/, | and /)
      await cluster.patchMetadata('nodes_config', JSON.stringify([{ op: 'add', path: '/features', value }]))
    }
    await solve(cluster, {
      args: ['consistency/features-kept', ...healthy()],
      faults: [
        {
          fault: 'An old server joined the cluster, and wrote nodes_config',
          finds: ['consistency/features-kept features-lost'],
          byHand: { after: restoreFeatures },
        },
      ],
    })
  })

  it('report an envelope whose version went back, with both versions', async () => {
    const key = 'partition_table'
    const value = await cluster.getMetadata(key)
    if (value === undefined) throw new Error('there is no partition table')
    await cluster.putMetadata(key, { version: 1, bytes: value.bytes })
    const report = await check(address, {
      scenario: 'envelope-regress',
      args: ['--since', fixture('placement-frozen.json')],
    })
    const finding = findingOf(report, 'consistency/envelope-version-matches-body')
    expect(finding.details).toBe(`${key} is stored as version 1, but the value has version ${value.version}.`)
    expect(finding.targets).toContainEqual({ kind: 'metadata-key', id: key })
    expect(report.findings.find(({ message }) => message === 'version-fell')).toMatchObject({
      causedBy: finding.id,
    })
    const { exitCode, stdout } = await preflight(['can-i', 'restart', 'n1', '-s', address])
    expect(stdout).toMatch(/No: .* cannot \w+; a node that stops now may not start again/)
    expect(exitCode).toBe(5)
  })

  it('report deployments and rules that cannot be decoded', async () => {
    for (const [key, version, text] of [
      ['schema_registry', 5, 'junk'],
      ['rule_book', 7, 'rubbish'],
    ] as const) {
      expect((await cluster.getMetadata(key))?.version ?? 0).toBeLessThan(version)
      await cluster.putMetadata(key, { version, bytes: Buffer.from(text) })
    }
    const { findings } = await check(address, { args: ['--select', 'consistency/*'] })
    expect(findings.find(({ message }) => message === 'undecodable')).toMatchObject({
      severity: 'critical',
      details:
        'rule_book, version 7, codec 114 (unknown): there is no codec 114, at $, byte 0. ' +
        'schema_registry, version 5, codec 106 (unknown): there is no codec 106, at $, byte 0.',
    })
    // Nodes do not report whether they use the latest rules.
    const refused = findings.filter(({ message }) => message === 'value-refused')
    expect(refused.map(({ summary }) => summary)).toContain(
      'No node accepts version 5 of schema_registry from the metadata store',
    )
    expect(JSON.stringify(refused)).not.toContain('rule_book')
  })
})

const leaderIn = (epoch: string): string => `N${/"node_id": \[\s*(\d+)/.exec(epoch)?.[1]}`

/** Writes settings and moves leaders until the signal aborts. Returns how often. */
const moveLeaders = async (cluster: LocalCluster, signal: AbortSignal): Promise<number> => {
  let writes = 0
  for (; !signal.aborted; writes++) {
    await cluster.configure({ partitionReplication: writes % 2 === 0 ? 3 : 2 })
    await cluster.restatectl(['partitions', 'leadership', 'pin', '--node', String((writes % 3) + 1), '0-1'])
    await delay(200)
  }
  await cluster.restatectl(['partitions', 'leadership', 'unpin', '0-1'])
  await cluster.configure({ partitionReplication: 2 })
  return writes
}

/** Without findings that are caused by another one, such as a stopped node. */
const consistencyOf = (report: Report): readonly string[] =>
  problems({ ...report, findings: report.findings.filter(({ causedBy }) => causedBy === null) }).filter(
    (problem) => problem.startsWith('consistency/'),
  )
