import { copyFile, mkdtemp, readFile, readdir, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest'
import { parse } from 'yaml'
import { binary, findingOf, fixture, type Report } from '../../src/preflight.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const example = join(root, 'docs/examples/a-plugin-of-your-own')

let workshop = ''
let plugin = ''
let nextSteps: readonly string[] = []
let cluster: SimulatedCluster

const run = async (folder: string, command: string, ...args: readonly string[]) => {
  const { exitCode, all } = await execa(command, args, {
    cwd: folder,
    // The npm settings of the user must not affect the test.
    env: {
      npm_config_loglevel: 'error',
      npm_config_offline: 'true',
      npm_config_audit: 'false',
      NO_COLOR: '1',
      FORCE_COLOR: undefined,
      VITEST: undefined,
    },
    all: true,
    reject: false,
    timeout: 180_000,
    stdin: 'ignore',
  })
  return { exitCode, text: all }
}

const done = async (folder: string, command: string, ...args: readonly string[]): Promise<string> => {
  const { exitCode, text } = await run(folder, command, ...args)
  expect(`${[command, ...args].join(' ')}: ${exitCode}\n${exitCode === 0 ? '' : text}`).toBe(
    `${[command, ...args].join(' ')}: 0\n`,
  )
  return text
}

/** Runs the npm commands that `plugin new` printed. The development tools are linked, so that the test needs no registry. */
const install = async (folder: string): Promise<void> => {
  const file = join(folder, 'package.json')
  const manifest = JSON.parse(await readFile(file, 'utf8')) as { readonly devDependencies: object }
  const tools = ['@types/node', 'typescript', 'vitest'].map((name) => [
    name,
    `file:${join(root, 'node_modules', name)}`,
  ])
  const devDependencies = { ...manifest.devDependencies, ...Object.fromEntries(tools) }
  await writeFile(file, JSON.stringify({ ...manifest, devDependencies }, null, 2))
  for (const command of nextSteps) await done(folder, 'bash', '-c', command)
}

/** Checks the simulated cluster with a command that uses the checks of the plugin. */
const judged = async (command: string, namespace: string, config: string): Promise<Report> => {
  const args = ['check', namespace, '-s', cluster.addresses[0] ?? '', '-o', 'json', '--fail-on', 'medium']
  const { stdout, stderr } = await execa(command, [...args, '--config', config], {
    cwd: workshop,
    reject: false,
    timeout: 60_000,
    stdin: 'ignore',
  })
  expect(stdout, stderr).toMatch(/^\{/)
  return JSON.parse(stdout) as Report
}

beforeAll(async () => {
  cluster = await simulate({ nodes: 3 })
  workshop = await mkdtemp(join(tmpdir(), 'preflight-plugin-'))
  plugin = join(workshop, 'preflight-storage')
})

afterAll(async () => {
  await cluster.stop()
  await rm(workshop, { recursive: true, force: true })
})

it('a plugin with the peer range of 0.1.0 installs and loads', async () => {
  const consumer = await mkdtemp(join(workshop, 'consumer-'))
  const source = await mkdtemp(join(workshop, 'earlier-'))
  const manifest = { name: 'earlier', version: '1.0.0', type: 'module', exports: './plugin.js' }
  const peerDependencies = { 'restate-preflight': '^0.1.0' }
  await writeFile(join(source, 'package.json'), JSON.stringify({ ...manifest, peerDependencies }))
  await copyFile(fixture('releases/44f0dd9b/acme-outcomes.ts'), join(source, 'plugin.js'))
  await writeFile(join(consumer, 'package.json'), '{}')
  await writeFile(join(consumer, 'restate-preflight.config.yaml'), 'plugins: [earlier]')
  const strict = ['--strict-peer-deps', '--legacy-peer-deps=false']
  await done(consumer, 'npm', 'install', '--install-links', ...strict, inject('tarball'), source)
  const snapshot = fixture('releases/44f0dd9b/snapshot-admin-only.json.gz')
  const { exitCode, text } = await run(
    consumer,
    'npx',
    'restate-preflight',
    'check',
    'acme',
    '--from',
    snapshot,
  )
  expect(text).toContain('acme/error-budget')
  expect(exitCode).toBe(1)
})

describe('plugin new', () => {
  it('writes a package with all files of the example', async () => {
    const printed = await done(workshop, binary(), 'plugin', 'new', '@acme/preflight-storage')
    nextSteps = printed.match(/npm (?:pack|install) .*/g) ?? []
    expect(printed)
      .toBe(`Created 13 files in preflight-storage, with the example check storage/enough-workers. Next steps:

  cd preflight-storage
  npm pack --ignore-scripts --loglevel=error ${join(inject('installation'), 'node_modules/restate-preflight')}
  npm install --save-dev ./${basename(inject('tarball'))}
  npm test`)
    const { stdout } = await execa('git', ['ls-files'], { cwd: example })
    const files = await readdir(plugin, { recursive: true, withFileTypes: true })
    const written = files
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name).slice(plugin.length + 1))
    expect(written.toSorted()).toEqual(stdout.split('\n').toSorted())
  })

  it('refuses to write into the same folder again, and says what to do', async () => {
    const { exitCode, text } = await run(workshop, binary(), 'plugin', 'new', '@acme/preflight-storage')
    expect(exitCode).toBe(2)
    expect(text).toMatch(/RP1123 [^]*preflight-storage is not empty[^]*Choose another folder with --dir/)
  })

  it('writes a package that passes its own CI immediately', async () => {
    await install(plugin)
    const { jobs } = parse(await readFile(join(plugin, '.github/workflows/ci.yml'), 'utf8')) as {
      readonly jobs: { readonly test: { readonly steps: readonly { readonly run?: string }[] } }
    }
    const commands = jobs.test.steps.flatMap((step) => step.run ?? [])
    expect(commands).toEqual(['npm ci', 'npm run typecheck', 'npm test'])
    const [types, tests] = await Promise.all(
      commands.slice(1).map((command) => done(plugin, 'bash', '-c', command)),
    )
    expect(types).not.toContain('error')
    expect(tests).toMatch(/Tests +\d+ passed/)
  })

  it('writes a page to which explain adds the header', async () => {
    const page = await readFile(join(plugin, 'src/checks/enough-workers.md'), 'utf8')
    expect(page).toMatch(/^# storage\/enough-workers\n\n## What it checks\n/)
    expect(await done(plugin, 'npx', 'restate-preflight', 'explain', 'storage/enough-workers')).toMatch(
      /^# storage\/enough-workers\n\nEnough workers are registered\.\n[^#]*`minimum`[^#]*## What it checks\n/,
    )
  })

  it('writes a check that runs as described in the README', async () => {
    const readme = await readFile(join(plugin, 'README.md'), 'utf8')
    const command = /^npx .*/m.exec(readme)?.[0] ?? ''
    expect(command).toBe('npx restate-preflight check storage -s http://localhost:5122')
    const here = command.replace('http://localhost:5122', cluster.addresses[0] ?? '')
    expect(await done(plugin, 'bash', '-c', here)).toMatch(/✓ storage +A +1 passed/)
  })

  it('writes a package that others can install and configure as described in the README', async () => {
    const source = join(workshop, 'published')
    await done(workshop, binary(), 'plugin', 'new', '@acme/preflight-storage', '--dir', source)
    await symlink(join(plugin, 'node_modules'), join(source, 'node_modules'))
    // It exports a fact, whose type the declarations must be able to name.
    await copyFile(join(root, 'docs/examples/house-rules.ts'), join(source, 'src/house-rules.ts'))
    await copyFile(join(root, 'docs/examples/house-rules.test.ts'), join(source, 'src/house-rules.test.ts'))
    await done(source, 'npm', 'run', 'build')
    await done(source, 'npm', 'test')
    const packed = await done(source, 'npm', 'pack', '--ignore-scripts', '--pack-destination', workshop)
    const consumer = inject('installation')
    await done(consumer, 'npm', 'install', '--no-save', join(workshop, packed.trim()))
    const [, yaml = ''] = /```yaml\n(.*?)```/s.exec(await readFile(join(source, 'README.md'), 'utf8')) ?? []
    const config = join(consumer, 'with-plugin.config.yaml')
    await writeFile(config, yaml)
    const report = await judged(binary(), 'storage', config)
    expect(report.gate.exitCode).toBe(1)
    expect(
      await run(
        consumer,
        binary(),
        'gate',
        'pre-deploy',
        '-s',
        cluster.addresses.join(),
        '--config',
        config,
        '--',
        'true',
      ),
    ).toEqual({
      exitCode: 1,
      text: expect.stringMatching(/✗ storage +[DF] [^]*3 of 5 workers are registered/),
    })
    expect(findingOf(report, 'storage/enough-workers').summary).toBe('Only 3 of 5 workers are registered')
    expect(await done(consumer, binary(), 'explain', 'storage/enough-workers', '--config', config)).toContain(
      'What it checks',
    )
  })
})
