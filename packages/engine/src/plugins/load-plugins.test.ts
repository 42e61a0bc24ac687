import { mkdtemp, mkdir, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { loadPlugins, type PluginHost } from './load-plugins.ts'

const plugin = (name: string, checks = '[]', apiVersion = 1): string =>
  `{ name: '${name}', version: '1.0.0', namespace: 'own', apiVersion: ${apiVersion}, checks: ${checks} }`

const withCheck = (part: string): string => {
  const check = `{ id: 'own/x', should: 'x', severity: 'low', per: 'cluster', phase: 'always', settleMs: 0, facts: {}, messages: {}, options: {}, applies: {}, run: () => {}, ${part} }`
  return `export default ${plugin('own', `[${check}]`)}`
}

let baseDir = ''
const host = (limitMs = 2_000): PluginHost => ({ baseDir, builtin: {}, limitMs })
const write = (name: string, source: string) => writeFile(join(baseDir, name), source)

beforeAll(async () => {
  baseDir = await mkdtemp(join(tmpdir(), 'preflight-plugins-'))
  const installed = join(baseDir, 'node_modules', 'import-only')
  await mkdir(installed, { recursive: true })
  await writeFile(
    join(installed, 'package.json'),
    JSON.stringify({ name: 'import-only', type: 'module', exports: { '.': { import: './index.js' } } }),
  )
  await writeFile(join(installed, 'index.js'), `export default ${plugin('import-only')}`)
})
afterAll(() => rm(baseDir, { recursive: true }))

describe('loadPlugins', () => {
  it('loads a TypeScript file without a build', async () => {
    await write(
      'typed.ts',
      `const name: string = 'typed'\nexport default ${plugin('typed')}\nexport type Name = typeof name`,
    )
    expect(await loadPlugins(['./typed.ts'], host())).toMatchObject([{ name: 'typed' }])
  })

  it('loads a plugin that is assigned to module.exports, with a list as an option', async () => {
    await write(
      'common.cjs',
      withCheck("options: { allowed: ['Cart'] }").replace('export default', 'module.exports ='),
    )
    expect(await loadPlugins(['./common.cjs'], host())).toMatchObject([{ name: 'own' }])
  })

  it('finds a package in another folder, if the project does not have it', async () => {
    const elsewhere = { ...host(), baseDir: tmpdir(), otherDirs: [baseDir] }
    expect(await loadPlugins(['import-only'], elsewhere)).toMatchObject([{ name: 'import-only' }])
  })

  it('loads a module with top-level await', async () => {
    await write('awaits.mjs', `await Promise.resolve()\nexport default ${plugin('awaits')}`)
    expect(await loadPlugins(['./awaits.mjs'], host())).toMatchObject([{ name: 'awaits' }])
  })

  it('loads a package that only offers an import condition', async () => {
    expect(await loadPlugins(['import-only'], host())).toMatchObject([{ name: 'import-only' }])
  })

  const install = async (name: string, exports: object): Promise<void> => {
    await mkdir(join(baseDir, 'node_modules', name))
    await write(`node_modules/${name}/package.json`, JSON.stringify({ name, type: 'module', exports }))
    await write(`node_modules/${name}/rules.js`, `export default ${plugin(name)}`)
  }

  it.each([
    ['subpath/preflight', { './preflight': { import: './rules.js' } }],
    ['nested', { '.': { node: { import: './rules.js' } } }],
    ['pattern/rules', { './*': { import: './*.js' } }],
    ['fallbacks', { '.': [{ browser: './none.js' }, { import: './rules.js' }] }],
  ])('loads %s from its exports', async (specifier, exports) => {
    const [name = ''] = specifier.split('/')
    await install(name, exports)
    expect(await loadPlugins([specifier], host())).toMatchObject([{ name }])
  })

  it('does not call a package missing that only lacks the entry', async () => {
    await install('closed', { './other': './rules.js' })
    await expect(loadPlugins(['closed'], host())).rejects.toMatchObject({
      code: 'RP1101',
      message: expect.stringContaining('is installed, but does not export it'),
    })
  })

  it('accepts the names of built-in plugins, and plugin objects', async () => {
    const object = { name: 'object', version: '1.0.0', namespace: 'own', apiVersion: 1, checks: [] }
    const builtin = { brought: async () => ({ ...object, name: 'brought' }) }
    expect(await loadPlugins(['brought', object], { baseDir, builtin })).toMatchObject([
      { name: 'brought' },
      { name: 'object' },
    ])
  })

  it('loads a complete check', async () => {
    await write('complete.mjs', withCheck(`applies: { restate: '>=1.7' }`))
    expect(await loadPlugins(['./complete.mjs'], host())).toMatchObject([{ checks: [{ id: 'own/x' }] }])
  })

  const refused: readonly (readonly [string, string, string, string, RegExp])[] = [
    ['a file that throws', 'throws.mjs', `throw new Error('boom')`, 'RP1102', /boom \(throws\.mjs:1\)$/],
    ['a file that does not parse', 'syntax.mjs', `export default {`, 'RP1102', /Unexpected end of input/],
    [
      'TypeScript that does not parse',
      'syntax.ts',
      `const one: number = 1\nexport default [`,
      'RP1102',
      /Expression expected \(syntax\.ts:2\)$/,
    ],
    ['a file that loops for ever', 'loops.mjs', `for (;;);`, 'RP1103', /not loaded within 300 ms$/],
    [
      'a file whose await never ends',
      'hangs.mjs',
      `await new Promise(() => {})`,
      'RP1103',
      /not loaded within 300 ms$/,
    ],
    [
      'a file without a plugin',
      'nothing.mjs',
      `export const other = 1`,
      'RP1104',
      /^\.\/nothing\.mjs: expected the result of definePlugin as default export, found none$/,
    ],
    [
      'a plugin without checks',
      'no-checks.mjs',
      `export default { name: 'x', version: '1', namespace: 'own', apiVersion: 1 }`,
      'RP1104',
      /checks is missing; use a list of checks$/,
    ],
    [
      'a check outside the namespace',
      'outside.mjs',
      withCheck(`id: 'health/x'`),
      'RP1104',
      /id is "health\/x"; use the form own\/condition$/,
    ],
    [
      'a plugin of another API version',
      'newer.mjs',
      `export default ${plugin('newer', '[]', 2)}`,
      'RP1105',
      /uses plugin API 2, but this version of restate-preflight supports plugin API 1$/,
    ],
    [
      'a plugin of another API version that looks different',
      'newest.mjs',
      `export default { name: 'x', version: '1', namespace: 'own', apiVersion: 3, units: [] }`,
      'RP1105',
      /uses plugin API 3, /,
    ],
    [
      'a check with an invalid range of versions',
      'range.mjs',
      withCheck(`applies: { restate: 'newer' }`),
      'RP1104',
      /check "own\/x": applies\.restate is "newer"; use a version range, such as >=1\.7$/,
    ],
    [
      'a check with an invalid `applies`',
      'words.mjs',
      withCheck(`applies: { restate: 17 }`),
      'RP1104',
      /check "own\/x": applies is \{"restate":17\}; use /,
    ],
    [
      'options without a default',
      'options.mjs',
      withCheck(`options: { limit: null }`),
      'RP1104',
      /check "own\/x": options\.limit is null; use its default, or /,
    ],
    [
      'a schema of another version of the standard',
      'schema.mjs',
      withCheck(`options: { '~standard': { version: 2 } }`),
      'RP1104',
      /options is \{"~standard":\{"version":2\}\}; use defaults, or a Standard Schema$/,
    ],
  ]
  it.each(refused)('refuses %s', async (_, name, source, code, message) => {
    await write(name, source)
    await expect(loadPlugins([`./${name}`], host(300))).rejects.toMatchObject({
      code,
      target: `./${name}`,
      message: expect.stringMatching(message),
    })
  })

  it('says what to update if the API versions differ', async () => {
    await write('old.mjs', `export default ${plugin('old', '[]', 0)}`)
    await expect(loadPlugins(['./old.mjs'], host())).rejects.toMatchObject({
      actions: [{ text: expect.stringMatching(/^Update old to a version /) }],
    })
    await write('new.mjs', `export default ${plugin('new', '[]', 2)}`)
    await expect(loadPlugins(['./new.mjs'], host())).rejects.toMatchObject({
      actions: [{ text: expect.stringMatching(/^Update restate-preflight, or install a version of new /) }],
    })
  })

  it.each(['./missing.ts', 'not-installed', '@scope/not-installed'])(
    'reports that %s does not exist',
    async (specifier) => {
      await expect(loadPlugins([specifier], host())).rejects.toMatchObject({
        code: 'RP1101',
        target: specifier,
      })
    },
  )
})

it('names the line of an error in a file behind a link, with a space in its path', async () => {
  await write('my checks.mjs', "\nthrow new Error('boom')")
  await symlink('my checks.mjs', join(baseDir, 'linked.mjs'))
  await expect(loadPlugins(['./linked.mjs'], host())).rejects.toThrow('boom (linked.mjs:2)')
})
