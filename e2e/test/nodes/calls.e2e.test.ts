// @module-tag depth
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { startCluster, type NodeOptions } from '@restate-preflight/local-cluster'
import { listen, skippedFor, whyNoCuts } from '@restate-preflight/local-cluster/harness'
import { describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { runInOwnNetwork } from '../../src/own-network.ts'
import { binary, check, findingOf, fixture, type Outcome, type Report } from '../../src/preflight.ts'
import { tokenProxy } from '../../src/token-proxy.ts'
import { versionsOfRun } from '../../src/versions-of-run.ts'

const cutLink = new URL('./cut-link.ts', import.meta.url)
const cutLogLinks = new URL('./cut-log-links.ts', import.meta.url)

/** What a program that cuts links has printed. */
const seenBy = async <Seen>(file: URL, nodes: readonly NodeOptions[]): Promise<Seen> => {
  const { stdout } = await runInOwnNetwork(file, [binary(), JSON.stringify(nodes)])
  return JSON.parse(stdout) as Seen
}

// Skipped only if the packet filter cannot be used, and never with CI=true.
describe.skipIf(skippedFor(whyNoCuts()))('a broken link between two nodes', () => {
  it.concurrent.each([
    ['that are not admin nodes', []],
    ['that are admin nodes', ['admin']],
  ] as const)('is named by check and status, for nodes %s', async (_, more) => {
    const roles = ['worker', 'log-server', 'http-ingress', ...more] as const
    const seen = await seenBy<Record<'check' | 'status', Outcome>>(cutLink, [
      { name: 'n1' },
      { name: 'n2', roles },
      { name: 'n3', roles },
    ])
    const report = JSON.parse(seen.check.stdout) as Report
    const link = /calls through n[23] \(N\d\) do not reach n[23] \(N\d\)/i
    expect(seen.check.exitCode).toBe(1)
    expect(report.cluster.impact.problem).toMatch(link)
    expect(report.cluster.impact.effect).toMatch(/^\d of 8 partitions do(?:es)? not answer through n[23] /)
    expect(report.findings).toContainEqual(
      expect.objectContaining({
        message: 'link-broken',
        summary: expect.stringMatching(link),
        causedBy: null,
      }),
    )
    expect(seen.status.stdout).toMatch(link)
    expect(seen.status.stdout).not.toMatch(/^✓/)
  })

  it('is named by check, for a worker and its log servers', async () => {
    type Step = 'healthy' | 'withQuorum' | 'withoutQuorum'
    const seen = await seenBy<Record<Step, { areAnswered: boolean; check: Outcome }>>(cutLogLinks, [
      { name: 'n1', roles: ['admin', 'metadata-server', 'http-ingress', 'log-server'] },
      { name: 'n2', roles: ['worker'] },
      { name: 'n3', roles: ['log-server'] },
      { name: 'n4', roles: ['log-server'] },
    ])
    const at = (step: Step) => {
      const { areAnswered, check } = seen[step]
      const { cluster, checks, findings } = JSON.parse(check.stdout) as Report
      const id = 'health/log-servers-reached'
      return {
        areAnswered,
        exitCode: check.exitCode,
        problem: cluster.impact.problem,
        outcome: checks.find((each) => each.id === id)?.outcome,
        findings: findings
          .filter((finding) => finding.check === id)
          .map(({ severity, summary }) => `${severity}: ${summary.replaceAll(/ \(N\d\)/g, '')}`),
      }
    }
    const works = { areAnswered: true, exitCode: 0, problem: null }
    expect(at('healthy')).toEqual({ ...works, outcome: 'pass', findings: [] })
    expect(at('withQuorum')).toMatchObject({ ...works, findings: ['medium: n3 receives no records from n2'] })
    expect(at('withoutQuorum')).toMatchObject({
      areAnswered: false,
      exitCode: 1,
      problem: expect.stringMatching(/^appends from n2 \(N\d\) do not reach n3 \(N\d\) and n4 /),
      findings: ['critical: Appends from n2 do not reach n3 and n4'],
    })
  })
})

it('fails if no node has the ingress role', async () => {
  await using cluster = await startCluster({
    nodes: [{ roles: ['admin', 'metadata-server', 'worker', 'log-server'] }],
  })
  await cluster.provision()
  await cluster.waitUntilServing({ settled: false })
  const report = await check(cluster.addresses.join(','))
  expect(report.gate.exitCode).toBe(1)
  expect(report.cluster.impact.problem).toBe('no node has the http-ingress role')
  expect(findingOf(report, 'health/ingress-available').message).toBe('no-ingress')
})

it('probes as the configuration says: through a URL with a token, or not at all', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  await using proxy = createServer(tokenProxy(cluster.node('n1').ingressUrl, 's3same'))
  const url = `http://${await listen(proxy)}`
  const callsWith = async (ingress: object) => {
    const file = fixture('ingress.json')
    await writeFile(file, JSON.stringify({ clusters: { shop: { addresses: cluster.addresses, ingress } } }))
    const report = await check(cluster.addresses.join(','), { args: ['--config', file, '--cluster', 'shop'] })
    expect(JSON.stringify(report)).not.toContain('s3same')
    return report.scope.calls
  }
  expect(await callsWith({ url, token: 's3same' })).toEqual({ status: 'examined' })
  // The ingress of the node has answered.
  expect(await callsWith({ url, token: 'wrong' })).toEqual({
    status: 'examined',
    leftOut: expect.stringContaining('401'),
  })
  expect(await callsWith({ probes: false })).toMatchObject({
    status: 'not-examined',
    reason: expect.stringContaining('off'),
  })
})

it.each(versionsOfRun())(
  'gets an answer from each partition of Restate %s, and appends to no log',
  async (version) => {
    await using cluster = await startCluster({ version, nodes: 1 })
    await cluster.provision({ partitions: 4 })
    await cluster.waitUntilServing({ settled: false })
    const tails = async (): Promise<readonly number[]> =>
      Promise.all(
        ['0', '1', '2', '3'].map(async (log) => {
          const { stdout } = await cluster.restatectl(['logs', 'find-tail', log])
          return Number(/(\d+)\s*$/.exec(stdout)?.[1])
        }),
      )
    // A new leader appends records by itself for a few seconds. If probes appended, no attempt would succeed.
    await vi.waitFor(async () => {
      const before = await tails()
      const report = await check(cluster.addresses.join(','))
      expect(report.scope.calls).toEqual({ status: 'examined' })
      expect(report.cluster.impact.effect).toMatch(/^All 4 partitions answer through 1 ingress\./)
      expect(report.checks.find(({ id }) => id === 'health/log-servers-reached')?.outcome).toBe(
        version.startsWith('1.6.') ? 'skipped' : 'pass',
      )
      expect(before.every((tail) => tail > 1)).toBe(true)
      expect(await tails()).toEqual(before)
    }, eventually)
  },
)
