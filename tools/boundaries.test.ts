import { ESLint } from 'eslint'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { beforeAll, describe, expect, it } from 'vitest'

const root = fileURLToPath(new URL('..', import.meta.url))
const boundary = '@nx/enforce-module-boundaries'

/** Lints a text as if it were the content of the given file. */
const rulesBroken = async (file: string, text: string): Promise<readonly (string | null)[]> => {
  const results = await eslint.lintText(text, { filePath: `${root}${file}` })
  return [...new Set(results.flatMap(({ messages }) => messages.map(({ ruleId }) => ruleId)))]
}

let eslint: ESLint
beforeAll(() => {
  eslint = new ESLint({
    cwd: root,
    overrideConfig: { rules: { '@typescript-eslint/no-unused-vars': 'off' } },
  })
})

const core = 'packages/core/src/facts/fact.ts'
const wire = 'packages/wire/src/rpc.ts'
const cluster = 'packages/cluster/src/index.ts'
const reporters = 'packages/reporters/src/index.ts'
const engine = 'packages/engine/src/index.ts'
const server = 'packages/server/src/index.ts'
const localCluster = 'packages/local-cluster/src/plan.ts'
const plugin = 'plugins/health/src/checks/metadata-quorum/metadata-quorum.ts'
const pluginTest = 'plugins/health/src/checks/metadata-quorum/metadata-quorum.test.ts'
const e2e = 'e2e/src/install-cli.ts'

const imports = (name: string): string =>
  `import * as other from '@restate-preflight/${name}'\nexport const theirs = other\n`

describe('imports between packages', { timeout: 60_000 }, () => {
  it.each([
    [core, 'wire'],
    [core, 'cluster'],
    [wire, 'cluster'],
    [cluster, 'engine'],
    [cluster, 'testkit'],
    [reporters, 'cluster'],
    [engine, 'wire'],
    [engine, 'server'],
    [engine, 'deployments'],
    [engine, 'maintenance'],
    [engine, 'node-settings'],
    ['packages/deployments/src/index.ts', 'maintenance'],
    ['packages/maintenance/src/index.ts', 'node-settings'],
    ['packages/node-settings/src/index.ts', 'deployments'],
    [server, 'cluster'],
    [localCluster, 'core'],
    [plugin, 'cluster'],
    [plugin, 'testkit'],
    [pluginTest, 'engine'],
    [e2e, 'engine'],
    [e2e, 'core'],
  ])('%s may not import %s', async (file, name) => {
    expect(await rulesBroken(file, imports(name))).toContain(boundary)
  })

  it('no package may import restate-preflight', async () => {
    const text = `import * as host from 'restate-preflight'\nexport const theirs = host\n`
    const broken = await Promise.all(
      [core, wire, cluster, reporters, engine, server, localCluster, plugin, e2e].map((file) =>
        rulesBroken(file, text),
      ),
    )
    expect(broken.map((rules) => rules.includes('no-restricted-imports'))).toEqual(broken.map(() => true))
  })

  it.each([plugin, 'plugins/health/src/causes.ts'])('%s may only import the public API', async (file) => {
    expect(await rulesBroken(file, imports('core/host'))).toEqual([
      '@typescript-eslint/no-restricted-imports',
    ])
    expect(await rulesBroken(file, imports('core/helpers'))).toEqual([])
  })

  it('no package may import another one by its path', async () => {
    const text = `import * as fact from '../../../packages/core/src/facts/fact.ts'\nexport const theirs = fact\n`
    expect(await rulesBroken('plugins/health/src/plugin.ts', text)).toContain(boundary)
  })

  it.each([
    [wire, 'core'],
    [cluster, 'wire'],
    [engine, 'core'],
    [server, 'history'],
    [plugin, 'core'],
    [pluginTest, 'testkit'],
    [e2e, 'local-cluster'],
  ])('%s may import %s', async (file, name) => {
    expect(await rulesBroken(file, imports(name))).not.toContain(boundary)
  })
})

describe('imports within a package', { timeout: 60_000 }, () => {
  const lint = async (file: string, text: string): Promise<string> => {
    const [result] = await eslint.lintText(`${text}\n`, { filePath: `${root}packages/${file}` })
    const found = result?.messages.filter(({ ruleId }) => ruleId === 'import-x/no-restricted-paths')
    return (found ?? []).map(({ message }) => message).join()
  }

  it.each([
    "import { lifecycleOf } from '../lifecycle/lifecycle-of.ts'",
    "import type { ClusterView } from '../lifecycle/cluster-view.ts'",
    "export * from '../lifecycle/lifecycle-of.ts'",
    "export const load = () => import('../lifecycle/lifecycle-of.ts')",
  ])('may not go to a higher folder, except in a test: %s', async (text) => {
    expect(await lint('core/src/facts/fact.ts', text)).toContain('src/facts may not import src/lifecycle')
    expect(await lint('core/src/facts/fact.test.ts', text)).toBe('')
    expect(await lint('core/src/page/new.ts', text)).toBe('')
  })

  it.each([
    ['engine/src/report/gate.ts', '../index.ts', 'src/report may not import src/index.ts'],
    ['server/src/fleet/roster.ts', '../serve.ts', 'src/fleet may not import src/serve.ts'],
    ['cluster/src/options.ts', './http/exchange.ts', 'a file directly in src may not import src/http'],
  ])('may not form a cycle through a file outside of the folders: %s', async (file, path, message) => {
    expect(await lint(file, `import '${path}'`)).toContain(message)
  })

  it('follow the table of folders in the README of core', () => {
    const readme = readFileSync(`${root}packages/core/README.md`, 'utf8')
    const rows = readme.match(/(?<=^\| `)[\w-]+/gmu) ?? []
    const config = readFileSync(`${root}tools/folder-order.mjs`, 'utf8')
    expect(config).toContain(`'${rows.join(' ')} *'`)
  })
})

it('a file may not lazily import a file that imports its types', { timeout: 60_000 }, async () => {
  const file = 'packages/config/src/load-config.ts'
  const loads = (path: string) => rulesBroken(file, `export const load = () => import('${path}')\n`)
  expect(await loads('./kubernetes-settings.ts')).toEqual(['local/no-lazy-cycle'])
  expect(await loads('./validation/config-schema.ts')).toEqual([])
})

describe('pure packages', { timeout: 60_000 }, () => {
  it.each([
    ['the clock', 'export const at = Date.now()\n', 'no-restricted-properties'],
    ['the clock by `new Date()`', 'export const at = new Date()\n', 'no-restricted-syntax'],
    ['the clock by `Date()`', 'export const at = Date()\n', 'no-restricted-syntax'],
    ['randomness', 'export const dice = Math.random()\n', 'no-restricted-properties'],
    ['output', 'console.log(1)\nexport {}\n', 'no-restricted-globals'],
    ['the environment', 'export const home = process.env\n', 'no-restricted-globals'],
    ['the network', `export const page = fetch('x')\n`, 'no-restricted-globals'],
    ['`globalThis`', 'export const all = globalThis\n', 'no-restricted-globals'],
    [
      'Node',
      `import { readFileSync } from 'node:fs'\nexport const read = readFileSync\n`,
      'no-restricted-imports',
    ],
  ])('may not use %s', async (_what, text, rule) => {
    const broken = await Promise.all([core, reporters, plugin].map((file) => rulesBroken(file, text)))
    expect(broken.map((rules) => rules.includes(rule))).toEqual([true, true, true])
  })

  it('may parse given times, and their tests may read the clock', async () => {
    const given = 'export const at = (readAt: string): number => new Date(readAt).getTime()\n'
    expect(await rulesBroken(core, given)).toEqual([])
    expect(await rulesBroken(pluginTest, 'export const at = new Date()\n')).toEqual([])
  })
})

it.each([
  [`restatectl('metadata', 'patch', '--key', key)`, true],
  [`['restatectl', 'metadata', 'put']`, true],
  ['`restatectl metadata put --key ${key}`', true],
  [`restatectl('metadata', 'get', '--key', key)`, false],
])('only one module may write metadata: %s', async (code, isWrite) => {
  const broken = (file: string) => rulesBroken(file, `export const command = ${code}\n`)
  expect((await broken(plugin)).includes('advice/one-place-for-writes')).toBe(isWrite)
  expect(await broken('plugins/consistency/src/repairs.ts')).toEqual([])
})
