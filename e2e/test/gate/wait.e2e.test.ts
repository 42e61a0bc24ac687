// @module-tag depth
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rename, rm } from 'node:fs/promises'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { binary, check, findingOf, fixture, preflight, problems } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

interface Waited {
  readonly met: boolean
  readonly end: string
  readonly exitCode: number
  readonly reason: string | null
  readonly timeline: readonly { readonly state: string; readonly illegal: boolean }[]
}

/** `onLook` is called once the first state is printed. */
const wait = async (
  address: string,
  args: readonly string[],
  onLook: () => void = () => undefined,
): Promise<Waited & { readonly stderr: string }> => {
  const outcome = await preflight(['wait', '-s', address, '-o', 'json', ...args], {
    onStderr: onLook,
  })
  const report = JSON.parse(outcome.stdout) as Waited
  expect(outcome.exitCode).toBe(report.exitCode)
  return { ...report, stderr: outcome.stderr }
}

/** One cluster during its lifecycle. The steps build on each other. */
describe('waiting for a real cluster', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let all = ''
  let address = ''

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 3 })
    all = cluster.addresses.join(',')
    address = cluster.addresses[0] ?? ''
  })
  afterAll(() => cluster.stop())

  it('follows the bootstrap from provisioned to serving, and reports every change', async () => {
    const looks = [Promise.withResolvers<void>(), Promise.withResolvers<void>()] as const
    const provisioned = wait(all, ['--for', 'provisioned'], looks[0].resolve)
    const serving = wait(all, ['--for', 'serving', '--hold', '1s'], looks[1].resolve)
    await Promise.all(looks.map(({ promise }) => promise))
    await cluster.provision()
    expect(await provisioned).toMatchObject({ met: true, exitCode: 0 })
    const born = await serving
    expect(born).toMatchObject({ met: true, end: 'met', exitCode: 0, reason: null })
    expect(born.timeline.filter(({ illegal }) => illegal)).toEqual([])
    // Which states are seen in between depends on the timing. On a busy machine, the first answers can take too long.
    const states = born.timeline.map(({ state }) => state).filter((state) => state !== 'no-contact')
    expect([states[0], states.at(-1)]).toEqual(['unprovisioned', 'serving'])
    // One line for each change if stderr is not a terminal, without duplicates.
    const lines = born.stderr
      .trim()
      .split('\n')
      .map((line) => line.replace(/^\s*\+\S+ s/, ''))
    expect(lines.filter((line, index) => line === lines[index - 1])).toEqual([])
    expect(lines.length).toBeGreaterThan(2)
    expect(lines.length).toBeLessThanOrEqual(born.timeline.length)
    expect(born.stderr).toMatch(/\+\d+\.\d s {2}unprovisioned +waiting for/)
  })

  it('ends if a check passes or a state holds', async () => {
    await cluster.waitUntilServing({ settled: false })
    const provisioned = await wait(address, ['--for', 'provisioned'])
    expect(provisioned).toMatchObject({ met: true, cluster: { state: 'provisioned' } })
    const both = await wait(address, ['--for', 'serving', '--for', 'health/log-writable'])
    expect(both, JSON.stringify(both.timeline)).toMatchObject({ met: true })
  })

  it('ends immediately for a state that can no longer be reached', async () => {
    const never = await wait(address, ['--for', 'unprovisioned'])
    expect(never).toMatchObject({ met: false, end: 'hopeless', exitCode: 4 })
    expect(never.reason).toContain('cannot become unprovisioned again')
  })

  it('detects a degraded cluster, and ends at its deadline with the reason', async () => {
    await preflight(['check', '-s', address, '-o', 'json', '--save-snapshot', fixture('before-wait.json')])
    const degraded = wait(address, ['--for', 'degraded'])
    await cluster.node('n3').kill()
    expect(await degraded).toMatchObject({ met: true, exitCode: 0 })
    const late = await wait(address, ['--for', 'serving', '--timeout', '5s'])
    expect(late).toMatchObject({ met: false, end: 'deadline', exitCode: 4 })
    expect(late.reason).toMatch(/^timed out after .* unchanged for .*unreachable/)
  })

  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('by %s reports the progress so far and exits with %i', async (signal, code) => {
    const child = spawn(binary(), ['wait', '-s', address, '--for', 'serving', '-o', 'json'])
    let stdout = ''
    child.stdout.on('data', (chunk: Buffer) => {
      stdout += chunk.toString()
    })
    await once(child.stderr, 'data')
    child.kill(signal)
    const [exitCode] = (await once(child, 'exit')) as [number | null]
    expect(exitCode).toBe(code)
    expect(JSON.parse(stdout)).toMatchObject({ met: false, end: 'interrupted', exitCode: code })
  })

  it('refuses an unknown condition and suggests the nearest word', async () => {
    const wrong = await preflight(['wait', '-s', address, '--for', 'servin'])
    expect(wrong).toMatchObject({ exitCode: 2, stdout: '' })
    expect(wrong.stderr).toContain('Did you mean "serving"?')
  })

  it('an earlier snapshot distinguishes a cluster that lost everything from a new one', async () => {
    await Promise.all(cluster.nodes.map((node) => node.kill()))
    for (const { dataDir } of cluster.nodes) await rename(dataDir, `${dataDir}.away`)
    await Promise.all(cluster.nodes.map((node) => node.start()))
    const fresh = await check(all)
    expect(problems(fresh)).toEqual(['provisioning/cluster-provisioned not-provisioned cluster'])
    const compared = await check(all, { args: ['--since', fixture('before-wait.json')] })
    expect(findingOf(compared, 'consistency/lifecycle-goes-forward')).toMatchObject({
      message: 'cluster-went-back',
      severity: 'critical',
      confirmation: 'confirmed',
    })
    expect(compared.gate.exitCode).toBe(1)
    await solve(cluster, {
      args: ['consistency/lifecycle-goes-forward', '--since', fixture('before-wait.json')],
      faults: [
        {
          fault: 'All nodes start without their volumes',
          finds: ['consistency/lifecycle-goes-forward cluster-went-back'],
          byHand: {
            after: async () => {
              await Promise.all(cluster.nodes.map((node) => node.kill()))
              for (const { dataDir } of cluster.nodes) {
                await rm(dataDir, { recursive: true })
                await rename(`${dataDir}.away`, dataDir)
              }
              await Promise.all(cluster.nodes.map((node) => node.start()))
            },
          },
        },
      ],
    })
  })
})
