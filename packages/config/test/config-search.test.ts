import { join } from 'node:path'
import { getDefaultSearchPlaces, globalConfigSearchPlaces } from 'cosmiconfig'
import { expect, it } from 'vitest'
import { configWarnings, loadConfig, waiversPath } from '../src/index.ts'
import { folderWith } from './folder.ts'

const contentFor = (file: string): string => {
  const config = '{ "failOn": "low" }'
  if (file.endsWith('package.json')) return `{ "restate-preflight": ${config} }`
  if (file.endsWith('.cjs')) return `module.exports = ${config}`
  return /\.(?:m?js|ts)$/.test(file) ? `export default ${config}` : config
}

/** Searches from `app/src` in a repository with these files. */
const search = async (...files: readonly string[]) => {
  await using folder = await folderWith(
    Object.fromEntries(['.git/HEAD', 'app/src/main.go', ...files].map((file) => [file, contentFor(file)])),
  )
  const cwd = join(folder.path, 'app/src')
  const loaded = await loadConfig({ cwd, env: folder.env })
  const short = (path: string | null) => path?.slice(folder.path.length + 1)
  return {
    file: short(loaded.file),
    failOn: loaded.config.failOn,
    warnings: configWarnings(loaded),
    waivers: short(waiversPath({ ...loaded, cwd, file: null })),
  }
}

it.each([
  ...getDefaultSearchPlaces('restate-preflight'),
  ...globalConfigSearchPlaces.map((name) => `home/.config/restate-preflight/${name}`),
])('finds %s', async (file) => {
  expect(await search(file)).toEqual({ file, failOn: 'low', warnings: [] })
})

const nested = 'app/.config/restate-preflightrc.yaml'

it.each([
  'app/restate-preflight.config.yml',
  '.restate-preflightrc',
  'home/.config/restate-preflight/config.yaml',
])('prefers %s to a file in .config, with a warning', async (file) => {
  expect(await search(nested, file)).toMatchObject({
    file,
    warnings: [expect.stringContaining(`${nested} is ignored`)],
  })
})

it('prefers a nearer file without a warning', async () => {
  const file = 'app/src/.restate-preflightrc'
  expect(await search(nested, file)).toMatchObject({ file, warnings: [] })
})

it.each(['app/waivers.yaml', 'app/.config/waivers.yaml'])(
  'uses %s with a file in .config',
  async (waivers) => {
    expect(await search(nested, waivers)).toMatchObject({ waivers })
  },
)

it('warns about a name in another case', async () => {
  const { file, warnings } = await search('app/src/Restate-Preflight.config.YAML')
  // Some file systems ignore the case.
  expect(warnings).toEqual(file === undefined ? [expect.stringContaining('config.YAML is not loaded')] : [])
})

it('skips a blank file and a broken package.json of another tool', async () => {
  await using folder = await folderWith({
    'package.json': '{',
    '.restate-preflightrc': '\n',
    'restate-preflight.config.yaml': 'failOn: low',
  })
  expect((await loadConfig({ cwd: folder.path, env: folder.env })).config).toEqual({ failOn: 'low' })
})

it('does not skip a file whose import is missing', async () => {
  await using folder = await folderWith({
    '.restate-preflightrc': '$import: gone.yaml',
    'restate-preflight.config.yaml': '{}',
  })
  await expect(loadConfig({ cwd: folder.path, env: folder.env })).rejects.toThrow('gone.yaml: file not found')
})
