import { builtinProfiles, loadConfig, resolveSettings, type SettingFlags } from '@restate-preflight/config'
import { facts, type Message } from '@restate-preflight/core'
import { costOf, foundationFacts, neededFacts, typicalSize } from '@restate-preflight/core/host'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { prepare, prepareForRestart } from '../src/plugins/prepare.ts'
import { judge } from './judge.ts'

/** Partition 0 moves from N1 and N2 to N1 and N3. */
const moving = clusterBuilder()
  .change(
    facts.epoch,
    (epoch) =>
      epoch && {
        ...epoch,
        next: { ...epoch.current, replicaSet: [1, 3], modifiedAt: '2026-01-01T11:59:50.000Z' },
      },
    '0',
  )
  .build()

const judgeFor = async (profile: 'pre-deploy' | 'maintenance') => {
  const { cluster, gate, findings } = await judge(moving, builtinProfiles[profile])
  return {
    passed: gate.passed,
    nextSteps: cluster.lifecycle.nextSteps,
    found: findings
      .filter(({ severity }) => severity !== 'info')
      .map(({ check, message }) => `${check} ${message}`),
  }
}

describe('while replicas move', () => {
  it('a deployment may go ahead, without advice on stopping nodes', async () => {
    expect(await judgeFor('pre-deploy')).toEqual({ passed: true, nextSteps: [], found: [] })
  })

  it('no node may be stopped', async () => {
    expect(await judgeFor('maintenance')).toMatchObject({
      passed: false,
      found: ['consistency/replicas-settled moving'],
    })
  })
})

it('the default profile needs fewer than 15 RPCs per node on the fabric port', async () => {
  const config = await loadConfig({ cwd: import.meta.dirname, env: {} })
  const { plan } = await prepare(config, resolveSettings({ flags: {}, env: {}, config }))
  const needed = neededFacts(plan.planned.map(({ check }) => check))
  const { rpcs } = costOf(
    [...foundationFacts, ...needed.filter(({ id, scope }) => id !== 'calls.probes' && scope !== 'services')],
    typicalSize,
  )
  expect(rpcs).toBeGreaterThan(typicalSize.partitions)
  expect(rpcs).toBeLessThan(15 * typicalSize.nodes)
})

it('can-i includes checks that read expensive facts, and reads only the caches of the nodes for them', async () => {
  const config = await loadConfig({ cwd: import.meta.dirname, env: {} })
  const { plan } = await prepareForRestart(config, resolveSettings({ flags: {}, env: {}, config }))
  const checks = plan.planned.map(({ check }) => check)
  const costlyIn = (some: typeof checks) => neededFacts(some).filter(({ costly }) => costly === true)
  expect(costlyIn(checks)).toContain(facts.metrics)
  const guards = checks.filter(({ messages }) =>
    Object.values<Message>(messages).some(({ keepNodesRunning }) => keepNodesRunning),
  )
  expect(guards.length).toBeGreaterThan(5)
  expect(costlyIn(guards)).toEqual([
    facts.cachedNodesConfiguration,
    facts.cachedPartitionTable,
    facts.cachedLogs,
    facts.cachedRegistry,
  ])
})

it('can-i runs the same checks, whatever a profile selects or skips', async () => {
  const loaded = await loadConfig({ cwd: import.meta.dirname, env: {} })
  const listChecks = async (flags: SettingFlags) => {
    const { plan } = await prepareForRestart(loaded, resolveSettings({ flags, env: {}, config: loaded }))
    return plan.planned.map(({ check }) => check.id)
  }
  const all = await listChecks({})
  expect(all).toContain('consistency/metadata-not-edited')
  expect(await listChecks({ skip: ['consistency'] })).toEqual(all)
  expect(await listChecks({ select: ['health'] })).toEqual(all)
})

it('includes the checks of expensive facts among all checks', async () => {
  const config = await loadConfig({ cwd: import.meta.dirname, env: {} })
  const { plan } = await prepare(config, resolveSettings({ flags: {}, env: {}, config }), { all: true })
  expect(neededFacts(plan.planned.map(({ check }) => check))).toContain(facts.metrics)
})

const pace = 'health/metadata-reads-are-quick'

it.each([
  [{}, false],
  [{ checks: { [pace]: 'high' } }, true],
  [{ checks: { [pace]: { required: true } } }, true],
  [{ profiles: { default: { policy: { requiredChecks: [pace] } } } }, true],
  [{ profiles: { default: { policy: { requiredChecks: ['health/*'] } } } }, false],
] as const)('a plain check with the configuration %j judges the time of reads: %s', async (own, expected) => {
  const config = { ...(await loadConfig({ cwd: import.meta.dirname, env: {} })), config: own }
  const { plan } = await prepare(config, resolveSettings({ flags: {}, env: {}, config }))
  expect(plan.planned.some(({ check }) => check.id === pace)).toBe(expected)
})
