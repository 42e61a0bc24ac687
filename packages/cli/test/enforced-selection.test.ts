import { resolveSettings } from '@restate-preflight/config'
import { type Config, defineCheck, definePlugin, facts, type Plugin } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { prepare } from '../src/plugins/prepare.ts'

const rule = { should: 'it holds', run: () => undefined }
const acme = definePlugin('acme', [
  defineCheck({ ...rule, id: 'acme/nodes', facts: { nodes: facts.nodesConfiguration } }),
  defineCheck({ ...rule, id: 'acme/both', facts: { nodes: facts.nodesConfiguration, all: facts.services } }),
])

const planGate = async (select: readonly string[], custom: readonly Plugin[]) => {
  const config: Config = { enforceCustomChecks: true, profiles: { own: { select, advisory: ['services'] } } }
  const loaded = { config, file: null, directory: '/etc/acme', origin: 'none', source: null } as const
  const settings = resolveSettings({ flags: {}, env: {}, config: loaded, profile: 'own' })
  const { plan } = await prepare(loaded, { ...settings, plugins: [...settings.plugins, ...custom] })
  return Object.fromEntries(
    plan.planned.map(({ check, advisory }) => [check.id, advisory ? 'advisory' : 'counts']),
  )
}

const enforced = { 'acme/nodes': 'counts', 'acme/both': 'advisory' }

it('keeps the built-in checks of a gate that has no selection', async () => {
  const builtIn = await planGate([], [])
  expect(builtIn).toMatchObject({ 'health/node-alive': 'counts' })
  expect(await planGate([], [acme])).toEqual({ ...builtIn, ...enforced })
})

it('adds only the custom checks to a selection, also next to a plugin without checks', async () => {
  expect(await planGate(['health/node-alive'], [acme, definePlugin('empty', [])])).toEqual({
    'health/node-alive': 'counts',
    ...enforced,
  })
})
