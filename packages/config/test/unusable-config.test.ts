import { mkdirSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { getDefaultSearchPlaces } from 'cosmiconfig'
import { expect, it } from 'vitest'
import { configWarnings, loadConfig, type LoadedConfig, loadWaivers } from '../src/index.ts'
import { folderWith } from './folder.ts'

type Files = Parameters<typeof folderWith>[0]

/** `links` lead into a submodule that is not checked out. */
const load = async (files: Files, links: readonly string[] = [], path?: string): Promise<LoadedConfig> => {
  await using folder = await folderWith(files)
  for (const link of links) {
    mkdirSync(dirname(join(folder.path, link)), { recursive: true })
    symlinkSync('platform/rules', join(folder.path, link))
  }
  const loaded = await loadConfig({ cwd: folder.path, env: folder.env, path })
  await loadWaivers({ ...loaded, cwd: folder.path, file: null, checkIds: null, nowMs: 0 })
  return loaded
}

const yaml = 'restate-preflight.config.yaml'
const json = 'restate-preflight.config.json'
const module = 'restate-preflight.config.mjs'
const places = [...getDefaultSearchPlaces('restate-preflight'), 'home/.config/restate-preflight/config.yaml']

it.each([...places, '.config', 'home/.config/restate-preflight', 'waivers.yaml'])(
  'refuses %s if it is a broken link',
  async (link) => {
    await expect(load({}, [link])).rejects.toThrow(`${link}: it is a broken link to platform/rules`)
  },
)

it.each(places)('refuses %s if it is a folder, as Docker creates for a missing mount', async (place) => {
  await expect(load({ [`${place}/file`]: '' })).rejects.toThrow(`${place}: it is a folder`)
})

it('names a broken link that is imported or given', async () => {
  const expected = 'base.yaml: it is a broken link'
  await expect(load({ [yaml]: '$import: base.yaml' }, ['base.yaml'])).rejects.toThrow(expected)
  await expect(load({}, ['base.yaml'], 'base.yaml')).rejects.toThrow(expected)
})

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')
const padding = `"padding": "${'x'.repeat(2 ** 20)}"`

it.each<[string, Files, string, string?]>([
  ['a key twice in JSON', { [json]: '{ "checks": {},\n"checks": {} }' }, ':2: duplicate key "checks"'],
  [
    'a key twice in package.json',
    { 'package.json': '{ "restate-preflight": { "failOn": "low", "failOn": "never" } }' },
    'duplicate key "failOn"',
  ],
  [
    'a package.json that is too large',
    { 'package.json': `{ ${padding}, "restate-preflight": {} }` },
    '1 MiB',
  ],
  ['a given package.json without settings', { 'package.json': '{}' }, 'under the key', 'package.json'],
  [
    'an imported package.yaml with settings at its top',
    { [yaml]: '$import: package.yaml', 'package.yaml': 'failOn: low' },
    'under the key',
  ],
  ['a module that exports undefined', { [module]: 'export default {}.rules' }, 'default export is undefined'],
  ['a value in Latin-1', { [yaml]: latin1('waivers: größe.yaml') }, 'save the file as UTF-8'],
  ['a key in Latin-1', { [json]: latin1('{ "outages": { "Büro": "off" } }') }, 'save the file as UTF-8'],
  ['a module in Latin-1', { [module]: latin1('export default { waivers: "ü" }') }, 'save the file as UTF-8'],
])('refuses %s', async (_, files, message, path) => {
  await expect(load(files, [], path)).rejects.toThrow(message)
})

it.each<[string, Files, (readonly string[])?]>([
  ['a comment in Latin-1', { [yaml]: latin1('# für alle\nfailOn: low') }],
  ['a broken package.json next to it', { [yaml]: 'failOn: low' }, ['package.json']],
  ['a broken .config that has a lower priority', { [yaml]: 'failOn: low' }, ['.config']],
  [
    'a large package.json that only depends on the tool',
    { [yaml]: 'failOn: low', 'package.json': `{ ${padding}, "dependencies": { "restate-preflight": "1" } }` },
  ],
  [
    'a duplicate key of another tool',
    { 'package.json': '{ "a": { "b": 1, "b": 2 }, "a": 1, "restate-preflight": { "failOn": "low" } }' },
  ],
  [
    'equal keys in several objects and in a text',
    { [json]: '{ "profiles": { "a": { "failOn": "high" } }, "$schema": "}\\"failOn\\":", "failOn": "low" }' },
  ],
])('loads a configuration with %s', async (_, files, links) => {
  expect((await load(files, links)).config.failOn).toBe('low')
})

it('warns of a second configuration in the same folder', async () => {
  const loaded = await load({ [module]: 'export default {}', [yaml]: 'failOn: low' })
  expect(configWarnings(loaded)).toEqual([expect.stringContaining(`${yaml} is ignored`)])
})
