/** The rules of a team, with and without the built-in plugins. */
import { writeFileSync } from 'node:fs'
import { type Check, defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { configFile, deploy, enterWorkspace, exitCodes, run, startCluster, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)
afterEach(() => void vi.unstubAllGlobals())

const configure = async (check: Check, config: object = {}): Promise<void> => {
  const { addresses } = await startCluster({ nodes: 1 })
  vi.stubGlobal('acme', definePlugin('acme', [check]))
  writeFileSync('acme.mjs', 'export default acme')
  writeJson(configFile, { plugins: ['./acme.mjs'], clusters: { shop: { addresses } }, ...config })
}

const defineRule = (fact: 'step' | 'nodesConfiguration', isBroken: boolean): Check =>
  defineCheck({
    id: 'acme/rule',
    should: 'the rule holds',
    severity: 'critical',
    facts: { fact: facts[fact] },
    run: ({ report }) => (isBroken ? report('The rule is broken') : undefined),
  })

it.for(['', 'audit --fail-on-unknown never', 'health/node-alive', 'acme'])(
  'gate %j does not deploy during a freeze',
  async (args) => {
    await configure(defineRule('step', true))
    expect(await deploy(args)).toMatchObject({ exitCode: 1, ran: ['on-fail'] })
  },
)

it('does not ask about a step in check, or if the rule is skipped', async () => {
  await configure(defineRule('step', true))
  expect(await exitCodes('', 'check', 'gate --skip acme/rule')).toEqual([0, 0])
})

it('does not pass a cluster without contact only because there is no freeze', async () => {
  await configure(defineRule('step', false), { clusters: { shop: { addresses: ['unix:/missing.sock'] } } })
  expect(await deploy('--fail-on-unknown never --fail-on never')).toMatchObject({ exitCode: 3 })
})

it.for([
  ['pre-deploy', 'nodesConfiguration', true],
  ['pre-deploy', 'nodesConfiguration', false],
  ['pre-deploy', 'step', true],
  ['pre-deploy', 'step', false],
  ['maintenance', 'nodesConfiguration', true],
  ['maintenance', 'nodesConfiguration', false],
  ['team', 'nodesConfiguration', true],
] as const)(
  'without the built-in plugins, gate %s runs a rule about %s (broken: %s)',
  async ([profile, fact, isBroken]) => {
    const profiles = { team: { extends: 'pre-deploy' } }
    await configure(defineRule(fact, isBroken), { builtinPlugins: false, profiles })
    expect(await deploy(profile)).toMatchObject({ exitCode: isBroken ? 1 : 0 })
  },
)

it.for(['provisioning', 'team', 'pre-deploy --skip health'])(
  'refuses gate %s, in which the user names a plugin that is not loaded',
  async (args) => {
    const profiles = { team: { extends: 'pre-deploy', select: ['health'] } }
    await configure(defineRule('nodesConfiguration', false), { builtinPlugins: false, profiles })
    expect(await run(`gate ${args}`)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('RP1002'),
    })
  },
)

it.for([
  ['high', 1],
  [{ severity: 'high', messages: { 'single-node': 'low' } }, 0],
  ['low', 0],
] as const)(
  'with health/survives-node-loss: %j, a single node ends the gate with %i',
  async ([setting, code]) => {
    await configure(defineRule('step', false), { checks: { 'health/survives-node-loss': setting } })
    const { exitCode, stderr } = await run('gate -q')
    expect([exitCode, stderr.includes('health/survives-node-loss')]).toEqual([code, code === 1])
  },
)
