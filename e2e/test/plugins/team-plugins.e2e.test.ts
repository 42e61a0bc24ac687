// @module-tag commands
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { simulate } from '@restate-preflight/testkit/simulation'
import { execa } from 'execa'
import { describe, expect, it, onTestFinished } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { eventually } from '../../src/eventually.ts'
import { binary, preflight } from '../../src/preflight.ts'

const healthy = join(repository, 'packages/cli/test/recorded/healthy.json')
const configFile = 'restate-preflight.config.yaml'

const folderWith = async (files: Readonly<Record<string, string>>): Promise<string> => {
  const folder = await mkdtemp(join(tmpdir(), 'preflight-team-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true })
    await writeFile(join(folder, name), text)
  }
  return folder
}

const check = async (files: Readonly<Record<string, string>>) =>
  preflight(['check', '--from', healthy], { cwd: await folderWith(files) })

const api = '{ defineCheck, defineFact, definePlugin, facts }'
const definition = (name: string, run: string, properties = '') =>
  `definePlugin('${name}', [defineCheck({ id: '${name}/rule', should: 'it holds', severity: 'high', settleMs: 0,
    facts: { nodes: facts.nodesConfiguration }, run({ report }) { ${run} }, ${properties} })])`
const plugin = (...parts: Parameters<typeof definition>) =>
  `import ${api} from 'restate-preflight'\nexport default ${definition(...parts)}`

it.each(['commonjs', 'module', undefined])('loads TypeScript in a package of the type %s', async (type) => {
  const outcome = await check({
    'package.json': JSON.stringify({ type }),
    'restate-preflight.config.ts': `import { plugins } from './lib'\nexport default { plugins }`,
    'lib/index.ts': `export const plugins: string[] = ['./rules.ts', './waits.ts']`,
    'rules.ts': `import { text } from './lib/text.js'\n${plugin('acme', 'report(text)')}`,
    'lib/text.ts': `import { count } from './count'\nimport unit from './unit.cjs'\nexport const text: string = count + unit`,
    'lib/count.ts': 'export const count: number = 7',
    'lib/unit.cjs': `module.exports = require('./unit.json')`,
    'lib/unit.json': '" nodes are missing"',
    'waits.ts': `import { count } from './lib/count.ts'\nawait count\n${plugin('waits', '')}`,
  })
  expect(outcome).toEqual({ exitCode: 1, stdout: expect.stringContaining('7 nodes are missing'), stderr: '' })
})

it('loads TypeScript with module.exports', async () => {
  const outcome = await check({
    'package.json': '{ "type": "commonjs" }',
    'restate-preflight.config.ts': `module.exports = { plugins: [require.resolve('./rules.ts') as string] }`,
    'rules.ts': `import type { Plugin } from 'restate-preflight'\nconst ${api} = require('restate-preflight')
      /*
      export default is for ES modules.
      */
      module.exports = ${definition('acme', `report('Too few')`)} as Plugin`,
  })
  expect(outcome).toEqual({ exitCode: 1, stdout: expect.stringContaining('Too few'), stderr: '' })
})

it.each([
  ['shop', './rules.mjs', 1, /^$/],
  ['shop', './rules.mjs, ./platform/rules.mjs', 1, /^$/],
  [
    'acme',
    './rules.mjs',
    0,
    /^▲ platform\/rules\.mjs does not run, because \.\/rules\.mjs also has the namespace "acme"/,
  ],
])(
  'does not let the plugin %s in [%s] replace a shared one silently',
  async (name, listed, exitCode, warning) => {
    const outcome = await check({
      [configFile]: `$import: platform/base.yaml\nplugins: [${listed}]`,
      'platform/base.yaml': 'plugins: [./rules.mjs]',
      'platform/rules.mjs': plugin('acme', `report('Too few')`),
      'rules.mjs': plugin(name, ''),
    })
    expect(outcome).toMatchObject({ exitCode, stderr: expect.stringMatching(warning) })
  },
)

/** Starts `serve` on a healthy cluster. */
const serve = async (files: Readonly<Record<string, string>>) => {
  const cluster = await simulate()
  const [port] = await findFreePorts(1)
  const cwd = await folderWith(files)
  const args = [
    'serve',
    '-s',
    cluster.addresses.join(),
    '--history',
    'history.db',
    '--listen',
    `127.0.0.1:${port}`,
  ]
  const serving = execa(binary(), args, { cwd, reject: false })
  const stop = async () => {
    serving.kill()
    return serving
  }
  onTestFinished(() => stop().then(() => cluster[Symbol.asyncDispose]()))
  return { cwd, stop, metrics: async () => (await fetch(`http://127.0.0.1:${port}/metrics`)).text() }
}

describe('an unhandled error of a plugin', () => {
  const forgetful = plugin(
    'acme',
    '',
    `facts: { day: defineFact('acme.day', () => { Promise.reject(new Error('no calendar')); return 1 }) }`,
  )
  const late = plugin('acme', `Promise.resolve().then(() => report('Too few'))`)

  it('ends a check with a hint at plugins', async () => {
    const rules = plugin('acme', `Promise.reject(new Error('no calendar'))`)
    expect(await check({ [configFile]: 'plugins: [./rules.mjs]', 'rules.mjs': rules })).toMatchObject({
      exitCode: 70,
      stderr: expect.stringMatching(/RP7010 .*plugin.*no calendar.*rules\.mjs:\d/s),
    })
  })

  it.each([
    ['no calendar', forgetful],
    ['it called `report` after', late],
  ])('is logged and counted by serve, and is not a pass: %s', async (logged, rules) => {
    const { metrics, stop } = await serve({ [configFile]: 'plugins: [./rules.mjs]', 'rules.mjs': rules })
    await expect.poll(metrics, eventually).toContain('restate_preflight_verdict{')
    expect(await metrics()).toMatch(
      /verdict="inconclusive"\} 1$.*^restate_preflight_plugin_errors_total [1-9]/ms,
    )
    expect(await stop()).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(logged) })
  })
})

it('has a gauge for each further schedule, which is 0 if it fails or cannot run', async () => {
  const { metrics, cwd } = await serve({
    [configFile]: 'plugins: [./rules.mjs]\nserve: { schedules: { default: 2s, audit: 3s, pre-deploy: 3s } }',
    'rules.mjs': plugin('acme', `report('Too few')`, `severity: 'medium'`),
  })
  const passed = async () =>
    Object.fromEntries(
      [...(await metrics()).matchAll(/_passed\{.*profile="(.+?)".* (\d)/g)].map(([, profile = '', value]) => [
        profile,
        value,
      ]),
    )
  await expect.poll(passed, eventually).toEqual({ default: '1', audit: '0', 'pre-deploy': '1' })
  await writeFile(join(cwd, 'waivers.yaml'), '[')
  await expect.poll(passed, eventually).toMatchObject({ 'pre-deploy': '0' })
})
