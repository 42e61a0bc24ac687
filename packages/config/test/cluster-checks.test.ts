import { defineCheck, facts } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { checkMistakes, formatPath, loadConfig, resolveSettings } from '../src/index.ts'
import { folderWith } from './folder.ts'

const load = async (common: string, own: string) => {
  await using folder = await folderWith({
    'a.yaml': `checks: { ${common} }
clusters:
  production: { addresses: [n1] }
  staging: { addresses: [n2], checks: { ${own} } }`,
  })
  return await loadConfig({ cwd: folder.path, path: 'a.yaml', env: folder.env })
}

const common = 'acme/rule: { required: true, messages: { a: high }, options: { teams: [x], limit: 1 } }'
const inherited = {
  enabled: true,
  required: true,
  messages: { a: 'high' },
  options: { teams: ['x'], limit: 1 },
}

it.each([
  ['off', { enabled: false, options: {} }],
  ['low', { ...inherited, severity: 'low', messages: { a: 'low' } }],
  ['{ messages: { b: low } }', { ...inherited, messages: { a: 'high', b: 'low' } }],
  [
    '{ required: false, options: { teams: [y] } }',
    { ...inherited, required: false, options: { teams: ['y'], limit: 1 } },
  ],
])('overrides the settings of a check with %s, only for that cluster', async (own, expected) => {
  const config = await load(common, `acme/rule: ${own}`)
  const read = (cluster: string) =>
    resolveSettings({ flags: { cluster }, env: {}, config }).checks['acme/rule']
  expect([read('staging'), read('production')]).toEqual([expected, inherited])
})

it('turns a check on for one cluster, where it counts if it is required', async () => {
  const config = await load('services/rule: off', 'services/rule: { required: true }')
  const settings = resolveSettings({ flags: { cluster: 'staging' }, env: {}, config, profile: 'pre-deploy' })
  expect(settings.checks['services/rule']?.enabled).toBe(true)
  expect(settings.counted).toEqual(['services/rule'])
})

const rule = defineCheck({
  id: 'acme/rule',
  should: 'the rule holds',
  facts: { nodes: facts.nodesConfiguration },
  options: { limit: { type: 'integer', default: 1, minimum: 0, maximum: 9, summary: 'the limit' } },
  run: () => {},
})

it.each([
  ['', 'acme/rul: low', 'clusters.staging.checks["acme/rul"]'],
  ['', 'acme/rule: { messages: { x: low } }', 'clusters.staging.checks["acme/rule"].messages.x'],
  ['', 'acme/rule: { options: { limit: x } }', 'clusters.staging.checks["acme/rule"].options.limit'],
  ['acme/rule: { options: { limit: x } }', 'acme/rule: low', 'checks["acme/rule"].options.limit'],
])('names a mistake once, where it is written: %j and %j', async (shared, own, path) => {
  const { config } = await load(shared, own)
  const mistakes = checkMistakes(config, [rule], [], ['production', 'staging'])
  expect(mistakes.map((mistake) => formatPath(mistake.path))).toEqual([path])
})
