import { resolveSettings } from '@restate-preflight/config'
import { type Config, defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { planCustomChecks } from '../src/commands/can-i/custom-checks.ts'

const loadedFrom = (config: Config) =>
  ({ config, file: null, directory: import.meta.dirname, origin: 'none', source: null }) as const

const prepareWith = (config: Config, isRemoval: boolean) => {
  const loaded = loadedFrom(config)
  return planCustomChecks(loaded, resolveSettings({ flags: {}, env: {}, config: loaded }), isRemoval)
}

it('asks only the custom checks about a deployment', async () => {
  const check = defineCheck({
    id: 'acme/no-freeze',
    should: 'there is no freeze',
    facts: { step: facts.step },
    run: () => undefined,
  })
  const prepared = await prepareWith({ plugins: [definePlugin('acme', [check])] }, false)
  expect(prepared?.checks.map((planned) => planned.check.id)).toEqual(['acme/no-freeze'])
})

const plugins = ['./not-installed.mjs']

it('removes a deployment without a plugin that cannot be loaded, if custom checks are not enforced', async () => {
  expect(await prepareWith({ plugins, enforceCustomChecks: false }, true)).toMatchObject({ checks: [] })
})

it.each<[string, Config, boolean]>([
  ['to register a deployment', { plugins }, false],
  ['to remove one', { plugins }, true],
])('needs that plugin %s', async (_, config, isRemoval) => {
  await expect(prepareWith(config, isRemoval)).rejects.toMatchObject({ code: 'RP1101' })
})

it('does not take an unexpected error for a plugin that is not installed', async () => {
  const loaded = loadedFrom({ plugins: [definePlugin('acme', [])] })
  const settings = resolveSettings({ flags: {}, env: {}, config: loaded })
  const config = {
    enforceCustomChecks: false,
    get checks(): never {
      throw new TypeError('unexpected')
    },
  }
  await expect(planCustomChecks({ ...loaded, config }, settings, true)).rejects.toThrow(TypeError)
})
