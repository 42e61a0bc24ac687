import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { installCommands, newPlugin, type WrittenPlugin } from '../src/commands/new-plugin/new-plugin.ts'
import { pluginNames } from '../src/commands/new-plugin/names.ts'
import { filesOf, templateNames } from '../src/commands/new-plugin/template.ts'
import { writeFiles } from '../src/commands/new-plugin/write-files.ts'
import { temporaryFolder } from './folder.ts'

const example = fileURLToPath(new URL('../../../docs/examples/a-plugin-of-your-own', import.meta.url))
/** Without files that `npm install` may have created there. */
const tracked = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
  cwd: example,
  encoding: 'utf8',
})
  .trim()
  .split('\n')

const packages = Object.keys(builtinPlugins)

/** A folder with the template, in which plugins can be created. */
const workshop = async () => {
  const folder = await temporaryFolder()
  const template = folder.file('template')
  for (const file of tracked) {
    mkdirSync(dirname(join(template, file)), { recursive: true })
    cpSync(join(example, file), join(template, file))
  }
  const make = (
    name: string,
    more: { readonly namespace?: string; readonly dir?: string } = {},
  ): WrittenPlugin =>
    newPlugin({ name, namespace: more.namespace, dir: more.dir, cwd: folder.path, template, packages })
  return Object.assign(folder, { template, make })
}

const contents = (folder: string): ReadonlyMap<string, string> =>
  new Map(
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .toSorted()
      .map((file) => [file.slice(folder.length + 1), readFileSync(file, 'utf8')]),
  )

describe('plugin new', () => {
  it('writes the example with other names', async () => {
    await using folder = await workshop()
    const written = folder.make('@acme/preflight-storage')
    expect(written).toEqual({
      folder: folder.file('preflight-storage'),
      files: tracked.length,
      check: 'storage/node-roles',
    })
    const files = contents(written.folder)
    expect([...files.keys()]).toEqual(tracked.toSorted())
    const text = [...files.values()].join('\n')
    expect(text).toContain(`"name": "@acme/preflight-storage"`)
    expect(text).toContain(`definePlugin('storage', `)
    expect(text).toContain('# storage/node-roles')
    // YAML does not allow names that begin with @ without quotes.
    expect(text).toContain(`  - '@acme/preflight-storage'\n`)
    expect(text).not.toContain('a-plugin-of-your-own')
    expect(text).not.toMatch(/\bacme\/enough/)
  })

  it('writes the example unchanged for its own names', async () => {
    await using folder = await workshop()
    expect(contents(folder.make(templateNames.name, templateNames).folder)).toEqual(contents(folder.template))
  })

  it('does not replace names inside of inserted names', async () => {
    await using folder = await workshop()
    const files = filesOf(folder.template, { name: 'acme-a-plugin-of-your-own', namespace: 'acme-acme' })
    expect(files.get('src/plugin.ts')).toContain(`name: 'acme-a-plugin-of-your-own'`)
    expect(files.get('src/plugin.ts')).toContain(`definePlugin('acme-acme', `)
  })

  it.each([
    ['gitignore', '.gitignore'],
    ['manifest.json', 'package.json'],
  ])('renames %s, as published, to %s', async (shipped, name) => {
    await using folder = await workshop()
    rmSync(join(folder.template, name))
    writeFileSync(join(folder.template, shipped), 'of acme\n')
    expect(filesOf(folder.template, { name: 'x', namespace: 'y' }).get(name)).toBe('of y\n')
  })

  it('writes into an empty folder, and into a new repository', async () => {
    await using folder = await workshop()
    mkdirSync(folder.file('empty'))
    mkdirSync(folder.file('repository/.git'), { recursive: true })
    expect(folder.make('one', { dir: 'empty' }).folder).toBe(folder.file('empty'))
    expect(folder.make('two', { dir: 'repository' }).folder).toBe(folder.file('repository'))
    expect(existsSync(folder.file('repository/package.json'))).toBe(true)
  })

  it.each([
    ['Acme', {}, 'RP1120', 'capital letters'],
    ['', {}, 'RP1120', 'length must be greater than zero'],
    ['.acme', {}, 'RP1120', 'cannot start with a'],
    ['@acme/..', {}, 'RP1120', 'cannot'],
    ['../acme', {}, 'RP1120', 'cannot'],
    ["it's", {}, 'RP1120', 'special characters'],
    ['a b', {}, 'RP1120', 'URL-friendly'],
    ['http', {}, 'RP1120', 'core module name'],
    ['2fast', {}, 'RP1121', '"2fast", derived from "2fast",'],
    ['restate-preflight-plugin-', {}, 'RP1121', '""'],
    ['acme', { namespace: 'Acme' }, 'RP1121', '"Acme" is invalid'],
    ['acme', { namespace: "a'b" }, 'RP1121', 'is invalid'],
    ['acme', { namespace: 'health' }, 'RP1122', '"health" is already used'],
    ['preflight-plugin-consistency', {}, 'RP1122', '"consistency" is already used'],
    ['restate-preflight', {}, 'RP1122', 'name of a restate-preflight package'],
    ['@restate-preflight/plugin-storage', {}, 'RP1122', 'name of a restate-preflight package'],
    ['acme', { dir: 'full' }, 'RP1123', 'is not empty: it contains a and 1 more'],
    ['acme', { dir: 'full/a' }, 'RP1123', 'is not a folder'],
    ['acme', { dir: 'full/a/b' }, 'RP1123', 'is not a folder'],
    ['acme', { dir: 'locked' }, 'RP1124', 'cannot be'],
  ])('refuses %j with %o and %s, and writes nothing', async (name, more, code, text) => {
    await using folder = await workshop()
    mkdirSync(folder.file('full'))
    for (const file of ['a', 'b']) writeFileSync(folder.file(`full/${file}`), file)
    // A link to itself cannot be read, even by root, who ignores permissions.
    execFileSync('ln', ['-s', 'locked', folder.file('locked')])
    const before = readdirSync(folder.path, { recursive: true })
    expect(() => folder.make(name, more)).toThrow(
      expect.objectContaining({ code, message: expect.stringContaining(text) }),
    )
    expect(readdirSync(folder.path, { recursive: true })).toEqual(before)
  })

  it.each(['new/folder', 'present'])('leaves nothing in %s if it fails', async (dir) => {
    await using folder = await workshop()
    mkdirSync(folder.file('present'))
    // Longer than any system allows, so it fails after other files were written.
    const name = `${'z'.repeat(300)}/x`
    const files = new Map([...filesOf(folder.template, templateNames), [name, 'no']])
    expect(() => writeFiles(folder.file(dir), files)).toThrow(expect.objectContaining({ code: 'RP1124' }))
    expect(readdirSync(folder.path).toSorted()).toEqual(['present', 'template'])
    expect(readdirSync(folder.file('present'))).toEqual([])
  })

  it('leaves nothing behind if the folder cannot be created', async () => {
    await using folder = await workshop()
    expect(() => folder.make('acme', { dir: `new/${'z'.repeat(300)}` })).toThrow(
      expect.objectContaining({ code: 'RP1124' }),
    )
    expect(readdirSync(folder.path)).toEqual(['template'])
  })

  it('keeps files that another process creates meanwhile', async () => {
    await using folder = await workshop()
    const { writeFiles } = await import('../src/commands/new-plugin/write-files.ts')
    mkdirSync(folder.file('present'))
    const files = filesOf(folder.template, templateNames)
    const meanwhile = Object.assign(new Map(files), {
      *[Symbol.iterator]() {
        yield ['first.txt', 'ours'] as const
        writeFileSync(folder.file('present/taken.txt'), 'theirs')
        yield ['taken.txt', 'ours'] as const
      },
    })
    expect(() => writeFiles(folder.file('present'), meanwhile)).toThrow(
      expect.objectContaining({ code: 'RP1124' }),
    )
    expect(readdirSync(folder.file('present'))).toEqual(['taken.txt'])
    expect(readFileSync(folder.file('present/taken.txt'), 'utf8')).toBe('theirs')
  })
})

it('is installed with a copy of the running command, also from a folder with spaces', () => {
  expect(installCommands('/opt/my tools/restate-preflight', '1.2.3')).toEqual([
    "npm pack --ignore-scripts --loglevel=error '/opt/my tools/restate-preflight'",
    'npm install --save-dev ./restate-preflight-1.2.3.tgz',
  ])
})

describe('the namespace of a new plugin', () => {
  it.each([
    ['acme', 'acme'],
    ['@acme/storage', 'storage'],
    ['restate-preflight-plugin-storage', 'storage'],
    ['preflight-storage', 'storage'],
    ['@acme/plugin-storage', 'storage'],
    ['storage-preflight-plugin', 'storage'],
    ['acme-checks', 'acme-checks'],
  ])('is derived from %s: %s', (name, namespace) => {
    expect(pluginNames(name, undefined, { packages: [], namespaces: [] })).toEqual({ name, namespace })
  })

  it('must not be that of a built-in plugin, which is the last part of its package name', async () => {
    const namespaces = await Promise.all(
      Object.entries(builtinPlugins).map(async ([name, load]) => [name, (await load()).namespace]),
    )
    expect(namespaces).toEqual(packages.map((name) => [name, name.replace('@restate-preflight/plugin-', '')]))
  })
})

describe('the template', () => {
  const read = (file: string) =>
    JSON.parse(readFileSync(file, 'utf8')) as Readonly<Record<string, Readonly<Record<string, string>>>> & {
      readonly version: string
    }
  const root = join(example, '../../..')

  it('has the dependencies of this repository, in the same versions', () => {
    const { peerDependencies, devDependencies } = read(join(example, 'package.json'))
    const { version } = read(join(root, 'packages/cli/package.json'))
    const ours = { 'restate-preflight': `^${version}` }
    const { devDependencies: others } = read(join(root, 'package.json'))
    const tools = ['@types/node', 'typescript', 'vitest'].map((name) => [name, others?.[name]])
    expect(peerDependencies).toEqual({ 'restate-preflight': `>=${version}` })
    expect(devDependencies).toEqual({ ...ours, ...Object.fromEntries(tools) })
  })
})
