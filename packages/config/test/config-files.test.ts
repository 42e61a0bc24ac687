import { execFileSync, spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { loadConfig, type LoadedConfig, loadWaivers } from '../src/index.ts'
import { folderWith } from './folder.ts'

const load = async (name: string, content: string | Uint8Array): Promise<LoadedConfig> => {
  await using folder = await folderWith({ [name]: content })
  return await loadConfig({ cwd: folder.path, path: name, env: folder.env })
}

const yaml = 'waivers: größe.yaml\r\n'
const json = '{\r\n  "waivers": "größe.yaml"\r\n}\r\n'
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')

describe('a configuration is found and read', () => {
  it.each<readonly [string, string, string | Uint8Array]>([
    ['JSON with a byte order mark', 'restate-preflight.config.json', `\uFEFF${json}`],
    ['package.json with a byte order mark', 'package.json', `\uFEFF{ "restate-preflight": ${json} }`],
    ['JSON in UTF-16', 'restate-preflight.config.json', utf16(`\uFEFF${json}`)],
    ['YAML in UTF-16', 'restate-preflight.config.yaml', utf16(`\uFEFF${yaml}`)],
    ['big-endian UTF-16', 'restate-preflight.config.yaml', utf16(`\uFEFF${yaml}`).swap16()],
    ['lines that end with CR', 'restate-preflight.config.yaml', '# ours\rwaivers: größe.yaml\r'],
    ['.cjs', 'restate-preflight.config.cjs', "module.exports = { waivers: 'größe.yaml' }"],
    ['.mts', '.restate-preflightrc.mts', "export default { waivers: 'größe.yaml' as string }"],
  ])('as %s', async (_, name, content) => {
    await using folder = await folderWith({ [name]: content })
    const { config } = await loadConfig({ cwd: folder.path, env: folder.env })
    expect(config).toEqual({ waivers: 'größe.yaml' })
  })

  it('as YAML if it is given with an unknown extension', async () => {
    expect((await load('preflight.conf', yaml)).config).toEqual({ waivers: 'größe.yaml' })
  })

  it('with merge keys, and anchors under x- keys', async () => {
    const { config } = await load(
      'a.yaml',
      `x-tls: &tls { tls: { ca: ca.pem } }
clusters:
  prod: &prod { <<: *tls, addresses: [p:5122] }
  dev:
    addresses: [d:5122]
    <<: [*prod, { singleAddress: true }]
`,
    )
    expect(config).toEqual({
      clusters: {
        prod: { tls: { ca: 'ca.pem' }, addresses: ['p:5122'] },
        dev: { tls: { ca: 'ca.pem' }, addresses: ['d:5122'], singleAddress: true },
      },
    })
  })

  it('without running or parsing the files of other tools', async () => {
    await using folder = await folderWith({
      '.config/config.mjs':
        "import { writeFileSync } from 'node:fs'\nwriteFileSync('ran', '')\nexport default {}\n",
      '.config/config.yaml': 'a: 1\n---\nb: 2\n',
      'package.yaml': 'a: !include b.yaml\n',
      'restate-preflight.config.yaml': 'failOn: low\n',
    })
    const before = process.cwd()
    process.chdir(folder.path)
    try {
      expect((await loadConfig({ cwd: folder.path, env: folder.env })).config).toEqual({ failOn: 'low' })
    } finally {
      process.chdir(before)
    }
    expect(existsSync(join(folder.path, 'ran'))).toBe(false)
  })
})

describe('a configuration with $import', () => {
  const loadWith = async (shared: string) => {
    await using folder = await folderWith({ 'a.yaml': '$import: b.json\nfailOn: low\n', 'b.json': shared })
    return await loadConfig({ cwd: folder.path, path: 'a.yaml', env: folder.env })
  }

  it('overrides the settings that it imports', async () => {
    const { config } = await loadWith('{ "failOn": "high", "concurrency": 4 }')
    expect(config).toEqual({ failOn: 'low', concurrency: 4 })
  })

  // Windows has no such pipes.
  it.skipIf(process.platform === 'win32')(
    'is refused from a pipe, instead of losing the imported rules',
    async () => {
      await using folder = await folderWith({})
      execFileSync('mkfifo', [join(folder.path, 'pipe')])
      spawn('sh', ['-c', `echo '$import: b.yaml' > pipe`], { cwd: folder.path })
      await expect(loadConfig({ cwd: folder.path, path: 'pipe', env: folder.env })).rejects.toThrow(
        'only a regular file can have $import',
      )
    },
  )

  it('does not blame the importing file for the errors of another', async () => {
    await expect(loadWith('{ "failOn": }')).rejects.toThrow(/^b\.json/)
    await expect(loadWith('{ "concurrency": 0 }')).rejects.toThrow(/^b\.json:1:18: concurrency/)
  })
})

describe('a configuration is refused with the cause', () => {
  it.each([
    ['$import: other.yaml\n', 'RP1005', /^other\.yaml: /],
    ['$import: a.yaml\n', 'RP1005', /^a\.yaml: Self-import/],
    ['$import: /dev/zero\n', 'RP1026', /zero/],
    ['failOn: low\nfailOn: high\n', 'RP1005', /^a\.yaml:2:1: duplicate key "failOn"$/],
    [
      'failOn: low\n---\nfailOn: high\n',
      'RP1005',
      /^a\.yaml:2:1: the file contains more than one YAML document/,
    ],
    ['clusters: !include b.yaml\n', 'RP1005', /^a\.yaml:1:11: Unresolved tag: !include$/],
    ['clusters: &a { b: *a }\n', 'RP1005', /^a\.yaml:1:19: the YAML alias \*a is inside its own anchor$/],
    ['clusters: { <<: 1 }\n', 'RP1005', /^a\.yaml: Merge sources must be maps/],
    ['clusters: { __proto__: null }\n', 'RP1004', /^a\.yaml:1: clusters: the name __proto__ is reserved$/],
    ['checks: { a/b: hgih }\n', 'RP1004', /"hgih" is not off, info, .* \(did you mean "high"\?\)$/],
    ['concurrency: "16"\n', 'RP1004', /; write the number without quotes$/],
    ['failOn:\u00A0low\nconfirm: all\n', 'RP1005', /; the line contains a no-break space$/],
    ['```yaml\nfailOn: low\n```\n', 'RP1005', /; remove the lines with ```, which belong to Markdown$/],
    ['plugins: [${RULES:-./rules.ts}]\n', 'RP1005', /; put the value with \$\{…\} in quotes$/],
    ['checks: { a/b: 5 }\n', 'RP1004', /: 5 is not an object$/],
  ])('%j', async (text, code, message) => {
    await expect(load('a.yaml', text)).rejects.toMatchObject({
      code,
      message: expect.stringMatching(message),
    })
  })
})

const lines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('')

describe('a configuration exceeds a limit', () => {
  it.each([
    [
      'with nested aliases',
      'a.yaml',
      `a0: &a0 x\n${lines(30, (n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}, *a${n}]`)}`,
      '10,000 values, with aliases expanded',
    ],
    [
      'with nested merge keys',
      'a.yaml',
      `a0: &a0 {}\n${lines(30, (n) => `a${n + 1}: &a${n + 1} { <<: [*a${n}, *a${n}] }`)}`,
      '10,000 values, with aliases expanded',
    ],
    [
      'with many aliases of a long text',
      'a.yaml',
      `a: &a ${'x'.repeat(20_000)}\nb:\n${lines(100, () => '- *a')}`,
      '1,048,576 characters, with aliases expanded',
    ],
    ['with many keys', 'a.yaml', lines(20_000, (n) => `key${n}: 1`), '10,000 values'],
    ['with a long JSON list', 'a.json', `[${'0,'.repeat(20_000)}0]`, '10,000 values'],
    ['with deep JSON', 'a.json', '['.repeat(100_000), '100 levels of nesting'],
    ['with deep YAML', 'a.yaml', `${'['.repeat(101)}${']'.repeat(101)}`, '100 levels of nesting'],
    ['with YAML that is too deep for the parser', 'a.yaml', '['.repeat(5_000), '100 levels of nesting'],
    ['with its lines', 'a.yaml', `a: 1${'\n'.repeat(100_001)}`, '100,000 lines'],
    ['with its aliases', 'a.yaml', `[&a 1${', *a'.repeat(5_001)}]`, '5,000 aliases'],
    ['with its size', 'a.yaml', '#'.repeat(2 ** 20 + 1), '1 MiB'],
  ])('%s', async (_, name, text, limit) => {
    await expect(load(name, text)).rejects.toMatchObject({
      code: 'RP1026',
      message: `${name} exceeds the limit for a configuration: ${limit}.`,
    })
  })

  it('but not with 1,000 clusters', async () => {
    const text = `clusters:\n${lines(1_000, (n) => `  c${n}: { addresses: [a, b, c], tls: { ca: a, cert: b, key: c } }`)}`
    expect(Object.keys((await load('a.yaml', text)).config.clusters ?? {})).toHaveLength(1_000)
  })
})

describe('a waiver file', () => {
  const loadFrom = async (content: string | Uint8Array): ReturnType<typeof loadWaivers> => {
    await using folder = await folderWith({ 'waivers.yaml': content })
    const { path: cwd } = folder
    return await loadWaivers({
      cwd,
      directory: cwd,
      file: null,
      checkIds: null,
      nowMs: Date.parse('2026-11-24'),
    })
  }

  it('may be UTF-16', async () => {
    const text = '\uFEFFwaivers:\r\n- { id: a, check: a/b, reason: größer, expires: 2026-12-24 }\r\n'
    expect(await loadFrom(utf16(text))).toMatchObject({ waivers: [{ reason: 'größer' }] })
  })

  it.each([
    ['1 MiB', '#'.repeat(2 ** 20 + 1)],
    ['30,000 values', `waivers: [${'a,'.repeat(100_000)}]`],
  ])('may not exceed %s', async (limit, text) => {
    await expect(loadFrom(text)).rejects.toMatchObject({
      code: 'RP1026',
      message: `waivers.yaml exceeds the limit for a waiver file: ${limit}.`,
    })
  })
})
