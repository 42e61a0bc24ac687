// @module-tag depth
import { lacksServer, startCluster } from '@restate-preflight/local-cluster'
import { describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { check } from '../../src/preflight.ts'

const id = 'consistency/settings-agree'

// In parallel, because the tests mostly wait.
describe.concurrent('the settings of the nodes', () => {
  it('are compared, and a finding names the values and nodes that differ', async () => {
    const odd = {
      RESTATE_GOSSIP_TICK_INTERVAL: '150ms',
      RESTATE_NETWORKING__HTTP2_KEEP_ALIVE_INTERVAL: '2s',
      RESTATE_WORKER__DURABILITY_MODE: 'none',
    }
    await using cluster = await startCluster({
      nodes: [{ name: 'n1' }, { name: 'n2', env: odd }, { name: 'n3' }],
    })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    const ids = await cluster.nodeIds()
    const n2 = ids.get('n2') ?? ''
    const others = ['n1', 'n3']
      .toSorted((a, b) => (ids.get(a) ?? '').localeCompare(ids.get(b) ?? ''))
      .map((name) => `${name} (${ids.get(name)})`)
      .join(' and ')

    const [address = ''] = cluster.addresses
    const report = await check(address, { args: ['--select', id] })
    const findings = report.findings.filter((finding) => finding.check === id)
    const targets = [{ kind: 'node', id: n2 }]
    expect(findings.map((finding) => [finding.severity, finding.details, finding.targets])).toEqual([
      [
        'medium',
        `gossip-tick-interval is 150ms on n2 (${n2}), but 100ms on ${others}; ` +
          `worker.durability-mode is none on n2 (${n2}), but not set on ${others}.`,
        targets,
      ],
      ['low', `networking.http2-keep-alive-interval is 2s on n2 (${n2}), but 1s on ${others}.`, targets],
    ])
  })

  it('are not compared for 1.6.2, which does not report them, and some metrics are unknown', async ({
    skip,
  }) => {
    skip(lacksServer('1.6.2'))
    await using cluster = await startCluster({ nodes: 2, version: '1.6.2' })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    const [address = ''] = cluster.addresses
    const args = ['--select', `${id},consistency/gossip-matches-polling,tag:metrics`]
    // The gossip of a busy machine can be late.
    await vi.waitFor(async () => {
      const { verdict, gate, checks, findings } = await check(address, { args })
      expect(checks.find((one) => one.id === id)).toMatchObject({ outcome: 'skipped' })
      expect(checks.flatMap((one) => (one.outcome === 'pass' ? [one.id] : []))).toEqual([
        // All versions report their gossip.
        'consistency/gossip-matches-polling',
        'health/failure-detector-sees-peers',
        'health/members-sound',
        'health/metadata-store-small',
        'health/partitions-not-blocked',
        'health/storage-not-stalled',
      ])
      expect({ verdict, findings, exitCode: gate.exitCode }).toEqual({
        verdict: 'ok',
        findings: [],
        exitCode: 0,
      })
    }, eventually)
  })
})
