// @module-tag clusters
import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import {
  serveRestarts,
  lacksServer,
  startCluster,
  type LocalCluster,
  type RestartService,
  type ServerVersion,
} from '@restate-preflight/local-cluster'
import { type Counter, counterIn } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { check, fixture, preflight, problems } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

/** One cluster that receives calls continuously while its nodes are upgraded one after the other. */
describe('a rolling upgrade from 1.7.12 to 1.8.1 under load', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let counter: Counter
  let answered: Promise<number>
  let upgrades: RestartService
  let state: string
  const end = new AbortController()

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 3, version: '1.7.12' })
    await cluster.provision({ partitions: 6 })
    await cluster.waitUntilServing({ settled: false })
    counter = await counterIn(cluster)
    answered = counter.callUntil(end.signal)
    upgrades = await serveRestarts(cluster, { version: '1.8.1' })
    state = join(await mkdtemp(fixture('plan-')), 'plan.json')
  })
  afterAll(async () => {
    end.abort()
    await answered
    await cluster.stop()
    await upgrades[Symbol.asyncDispose]()
    await counter[Symbol.asyncDispose]()
  })

  /** Runs the plan to its end, or interrupts it as soon as a node is back. */
  const upgrade = ({ interrupt }: { readonly interrupt: boolean }) => {
    const interruption = new AbortController()
    return preflight(
      [
        ...['plan', 'upgrade', '--to', '1.8.1', '-s', cluster.addresses.join(',')],
        ...['--run', upgrades.command, '--wait', '2m', '--state', state],
      ],
      {
        signal: interruption.signal,
        onStderr: (piece) => {
          if (interrupt && piece.includes('is back')) interruption.abort()
        },
      },
    )
  }
  const succeed = async (...args: readonly string[]): Promise<void> => {
    const { exitCode, stdout, stderr } = await preflight(args)
    expect({ exitCode, said: exitCode === 0 ? '' : `${stdout}${stderr}` }).toEqual({ exitCode: 0, said: '' })
  }

  it.each([
    { name: 'one node', exitCode: 143, said: '1 node done, 2 left', notes: ['mixed'] },
    { name: 'two nodes', exitCode: 143, said: '2 nodes done, 1 left', notes: ['mixed'] },
    { name: 'all nodes', exitCode: 0, said: 'Complete: 3 nodes upgraded to 1.8.1', notes: [] },
  ])('can continue after the upgrade of $name', async ({ exitCode, said, notes }) => {
    const address = cluster.addresses[0] ?? ''
    await succeed('gate', 'maintenance', '--wait', '2m', '-s', address, '--', 'true')
    const outcome = await upgrade({ interrupt: exitCode !== 0 })
    expect(outcome, outcome.stderr).toMatchObject({ exitCode, stdout: expect.stringContaining(said) })
    await succeed('wait', '--for', 'serving', '--timeout', '2m', '-s', address)
    for (const node of cluster.nodes) await counter.callAll(node, 60_000)
    const { findings } = await check(address, { args: ['--select', 'consistency/versions-agree'] })
    expect(findings.map(({ message }) => message)).toEqual(notes)
  })

  it('ends without a finding', async () => {
    expect(problems(await check(cluster.addresses[0] ?? ''))).toEqual([])
    end.abort()
    expect(await answered).toBeGreaterThan(10)
  })
})

// In parallel, because the tests mostly wait.
describe.concurrent('versions of nodes', () => {
  it.each([
    ['1.7.12', 'finding', [['needs-newer', 'high']]],
    ['1.8.1', 'finding', [['needs-settings', 'info']]],
  ] as const)('show whether a downgrade from %s is possible', async (version, outcome, expected) => {
    await using cluster = await startCluster({ nodes: 1, version })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    const id = 'consistency/downgrade-possible'
    // Partitions enable their features after they have a leader.
    await vi.waitFor(async () => {
      const { checks, findings } = await check(cluster.addresses[0] ?? '', { args: ['--select', id] })
      expect(checks.find((each) => each.id === id)?.outcome).toBe(outcome)
      expect(findings.map(({ message, severity }) => [message, severity])).toEqual(expected)
    }, eventually)
  })

  it('can ignore settings of the previous one, which is reported', async () => {
    await using cluster = await startCluster({
      nodes: [{ env: { RESTATE_EXPERIMENTAL_ENABLE_PROTOCOL_V7: 'true' } }],
      version: '1.7.12',
    })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    const [address = ''] = cluster.addresses
    const before = join(await mkdtemp(fixture('settings-')), 'before.json')
    // On a busy machine, an answer can be missing.
    await vi.waitFor(async () => {
      const { exitCode, stderr } = await preflight(['capture', '-s', address, '-o', before])
      expect(exitCode, stderr).toBe(0)
    }, eventually)
    await cluster.node('n1').stopGracefully()
    await cluster.node('n1').start({ version: '1.8.1' })
    await cluster.waitUntilServing({ settled: false })
    const { findings } = await check(address, {
      args: ['--select', 'consistency/settings-kept', '--since', before],
    })
    expect(findings.map(({ details }) => details)).toEqual([
      'experimental-enable-protocol-v7 was true with 1.7.12, and is not set with 1.8.1.',
    ])
  })

  it('are reported if they are two minor versions apart, until the older nodes are upgraded', async ({
    skip,
  }) => {
    skip(lacksServer('1.6.2'))
    await using cluster = await startCluster({
      nodes: [{}, { deferred: true }],
      version: '1.6.2',
    })
    await cluster.provision({ partitions: 1 })
    await cluster.node('n2').start({ version: '1.8.1' })
    await cluster.waitUntilServing({ settled: false })
    const upgrade = async (version: ServerVersion) => {
      await cluster.node('n1').stopGracefully()
      await cluster.node('n1').start({ version })
    }
    await solve(cluster, {
      args: ['consistency/versions-agree'],
      faults: [
        {
          fault: 'An upgrade skipped a minor version',
          finds: ['consistency/versions-agree minor-skipped'],
          byHand: {
            after: async () => {
              await upgrade('1.7.12')
              await upgrade('1.8.1')
            },
          },
        },
      ],
    })
  })
})
