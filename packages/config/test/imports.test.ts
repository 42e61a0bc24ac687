import { join } from 'node:path'
import { defineConfig } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { loadConfig } from '../src/load-config.ts'
import { folderWith } from './folder.ts'

const base = 'plugins: [./rules.mjs]\nchecks: { acme/rule: { severity: low, options: { allowed: [a, b] } } }'

const load = async (own: string, more: Readonly<Record<string, string>> = {}) => {
  await using folder = await folderWith({
    'a.yaml': `$import: platform/base.yaml\n${own}`,
    'platform/base.yaml': base,
    ...more,
  })
  return await loadConfig({ cwd: folder.path, path: 'a.yaml', env: folder.env })
}

it.each([
  ['critical', { severity: 'critical', options: { allowed: ['a', 'b'] } }],
  ['"off"', 'off'],
  ['{ options: { allowed: [c] } }', { severity: 'low', options: { allowed: ['a', 'b', 'c'] } }],
  ['{ options: { allowed: { $replace: [a] } } }', { severity: 'low', options: { allowed: ['a'] } }],
  ['{ $replace: high }', 'high'],
])('merges %s into the imported settings of a check', async (own, expected) => {
  expect((await load(`checks: { acme/rule: ${own} }`)).config.checks).toEqual({ 'acme/rule': expected })
})

it('finds a plugin next to the file that names it, unless the importer has that path', async () => {
  const { config, directory } = await load('plugins: [a-package]')
  expect(config.plugins).toEqual([join(directory, 'platform/rules.mjs'), 'a-package'])
  expect((await load('', { 'rules.mjs': '' })).config.plugins).toEqual(['./rules.mjs'])
})

it('knows the files of each value, through several imports', async () => {
  const { files, directory } = await load('plugins: [x]\nchecks: { acme/rule: high }', {
    'platform/base.yaml': `$import: package.json\n${base}`,
    'platform/package.json': '{ "restate-preflight": { "failOn": "low" } }',
  })
  const [own, shared, manifest] = ['a.yaml', 'platform/base.yaml', 'platform/package.json'].map((name) =>
    join(directory, name),
  )
  expect(files).toEqual({
    failOn: [manifest],
    plugins: [shared, own],
    'checks["acme/rule"].severity': [own],
    'checks["acme/rule"].options.allowed': [shared],
  })
})

it.each(['', ' \n', '# none yet'])('accepts the import of a file with %j', async (text) => {
  expect((await load('failOn: low', { 'platform/base.yaml': text })).config).toEqual({ failOn: 'low' })
})

it.each([
  ['', '\n\nfailOn: sometimes', /^platform\/base\.yaml:3: failOn/],
  ['failOn: sometimes', 'failOn: low', /^a\.yaml:2: failOn/],
  ['plugins: [x]', 'plugins: [y, 7]', /^platform\/base\.yaml:1: plugins\[1\]/],
  ['plugins: [7]', 'plugins: [x, y]', /^a\.yaml:2: plugins\[0\]/],
])('names the file with the wrong value, for %j over %j', async (own, imported, expected) => {
  await expect(load(own, { 'platform/base.yaml': imported })).rejects.toThrow(expected)
})

it('counts a file once that two others import, and lets both override it', async () => {
  const { config } = await load('', {
    'platform/base.yaml': '$import: [first.yaml, ../platform/second.yaml]',
    'platform/first.yaml': '$import: common.yaml\nfailOn: low',
    'platform/second.yaml': '$import: ./common.yaml\noutput: [pretty]',
    'platform/common.yaml': 'output: [json=out.json]\nfailOn: critical',
  })
  expect(config).toMatchObject({ output: ['json=out.json', 'pretty'], failOn: 'low' })
})

it.each([
  ['low', { severity: 'low', messages: { a: 'low', b: 'low' } }],
  ['{ severity: low, messages: { b: medium } }', { severity: 'low', messages: { a: 'low', b: 'medium' } }],
  ['{ severity: low, messages: { $replace: {} } }', { severity: 'low', messages: {} }],
  ['{ required: true }', { required: true, messages: { a: 'high', b: 'critical' } }],
])('applies %s to the imported severities of messages', async (own, expected) => {
  const checks = (setting: string) => `checks: { acme/rule: ${setting} }`
  const text = (setting: string) =>
    `${checks(setting)}\nclusters: { a: { addresses: [n1], ${checks(setting)} } }`
  const { config } = await load(text(own), {
    'platform/base.yaml': text('{ messages: { a: high, b: critical } }'),
  })
  expect([config.checks, config.clusters?.['a']?.checks]).toEqual([
    { 'acme/rule': expected },
    { 'acme/rule': expected },
  ])
})

it('imports a file of a package that does not export it, and names a package that is missing', async () => {
  const importer = { 'platform/base.yaml': "$import: '@acme/rules/base.yaml'" }
  const { config } = await load('', {
    ...importer,
    'node_modules/@acme/rules/package.json': '{ "exports": "./plugin.js" }',
    'node_modules/@acme/rules/base.yaml': 'failOn: low',
  })
  expect(config).toEqual({ failOn: 'low' })
  await expect(load('', importer)).rejects.toThrow('@acme/rules/base.yaml: the package is not installed')
})

it('has types for $import and $replace', async () => {
  const own = defineConfig({
    $import: './a.yaml',
    plugins: { $replace: [] },
    checks: { 'acme/rule': { $replace: 'high' } },
  })
  const { config } = await load('', {
    'platform/base.yaml': '$import: ../own.json',
    'own.json': JSON.stringify({ ...own, $import: 'b.yaml' }),
    'b.yaml': base,
  })
  expect(config).toEqual({ plugins: [], checks: { 'acme/rule': 'high' } })
  // @ts-expect-error Without an import, there is nothing to replace.
  defineConfig({ plugins: { $replace: [] } })
})
