/** If `gate` reads the local node, the cluster of Restate's CLI must pass too. Simulated clusters stand in for those on the default ports. */
import { existsSync } from 'node:fs'
import { loadConfig, resolveSettings, type SettingFlags } from '@restate-preflight/config'
import type { SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { beforeEach, expect, it, vi } from 'vitest'
import { prepareForGate } from '../../src/plugins/prepare.ts'
import { checkTargets } from '../../src/commands/gate/decide.ts'
import { configFile, enterWorkspace, startCluster, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)

/** The exit code, and the cluster whose report has decided. */
const decide = async (local: SimulatedCluster, other: SimulatedCluster, waitMs?: number) => {
  writeJson(configFile, {
    profiles: { default: { policy: { requiredChecks: ['provisioning/cluster-provisioned'] } } },
  })
  const loaded = await loadConfig({ cwd: process.cwd(), env: process.env })
  const resolve = (flags: SettingFlags) => resolveSettings({ flags, env: process.env, config: loaded })
  const settings = {
    ...resolve({ address: [...local.addresses], select: ['provisioning'], history: 'local.db' }),
    elsewhere: resolve({ 'admin-url': other.adminUrl ?? '', select: ['services'], history: 'other.db' }),
  }
  const prepared = await prepareForGate(loaded, settings)
  const tool = { name: 'test', version: '0.0.0' }
  const { gate, run } = await checkTargets(
    settings,
    { loaded, prepared, tool, flags: { record: true }, policy: settings },
    waitMs,
  )
  return [gate.exitCode, run.addresses[0] === other.adminUrl ? 'other' : 'local']
}

it('passes if both clusters pass, and records only the local one', async () => {
  expect(await decide(await startCluster({ nodes: 1 }), await startCluster({ nodes: 1 }))).toEqual([
    0,
    'local',
  ])
  expect(['local.db', 'other.db'].filter((file) => existsSync(file))).toEqual(['local.db'])
})

it.for([
  ['serving', [3, 'other']],
  ['waiting', [1, 'local']],
] as const)(
  'does not pass if the local node is %s and the other cluster cannot be read',
  async ([from, expected]) => {
    const locked = await startCluster({ nodes: 1, adminToken: 'secret' })
    expect(await decide(await startCluster({ nodes: 1, from }), locked)).toEqual(expected)
  },
)

it('also waits for the other cluster', async () => {
  const other = await startCluster({ nodes: 1 })
  await other.kill('n1')
  using _write = vi.spyOn(process.stderr, 'write').mockImplementationOnce(() => {
    void other.run([{ do: 'start', node: 'n1' }, { do: 'settle' }])
    return true
  })
  expect(await decide(await startCluster({ nodes: 1 }), other, 30_000)).toEqual([0, 'local'])
})
