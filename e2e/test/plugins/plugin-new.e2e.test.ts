// @module-tag depth
import { copyFile, mkdtemp, readFile, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { service } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest'
import { parse } from 'yaml'
import { apartFromPace, binary, fixture } from '../../src/preflight.ts'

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

beforeAll(async () => {
  cluster = await simulate({ nodes: 3 })
  workshop = await mkdtemp(join(tmpdir(), 'preflight-plugin-'))
  plugin = join(workshop, 'preflight-storage')
})

afterAll(async () => {
  await cluster.stop()
  await rm(workshop, { recursive: true, force: true })
})

it('a plugin of 0.1 installs and loads with the peer range of the changelog', async () => {
  const consumer = await mkdtemp(join(workshop, 'consumer-'))
  const source = await mkdtemp(join(workshop, 'earlier-'))
  const manifest = { name: 'earlier', version: '1.0.0', type: 'module', exports: './plugin.js' }
  const peerDependencies = { 'restate-preflight': '>=0.1.0' }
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
      .toBe(`Created 14 files in preflight-storage, with the example check storage/node-roles. Next steps:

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
    const page = await readFile(join(plugin, 'src/checks/node-roles.md'), 'utf8')
    expect(page).toMatch(/^# storage\/node-roles\n\n## What it checks\n/)
    expect(await done(plugin, 'npx', 'restate-preflight', 'explain', 'storage/node-roles')).toMatch(
      /^# storage\/node-roles\n\nEach node has the expected roles\.\n[^#]*`roles`[^#]*## What it checks\n/,
    )
  })

  it('writes a check that runs as described in the README', async () => {
    const readme = await readFile(join(plugin, 'README.md'), 'utf8')
    const command = /^npx .*/m.exec(readme)?.[0] ?? ''
    expect(command).toBe('npx restate-preflight check storage -s http://localhost:5122')
    const here = command.replace('http://localhost:5122', cluster.addresses[0] ?? '')
    expect(await done(plugin, 'bash', '-c', here)).toMatch(/✓ storage +A +1 passed/)
  })
})

describe("a team's plugin", () => {
  const violations = {
    'storage/memory': /n2 \(N\d\) has too little memory/,
    'storage/retention': /Cart keeps its journals for too long/,
    'storage/freeze': /Releases are frozen/,
  }
  let project = ''
  let command = ''

  /** Writes the files of the guide, for this address. */
  const configure = async (address: string, { frozen }: { readonly frozen: boolean }): Promise<void> => {
    const guide = await readFile(join(root, 'docs/how-to/start-a-plugin.md'), 'utf8')
    for (const [, name = '', yaml = ''] of guide.matchAll(/```yaml\n# (\S+)\n(\$import.*?)```/gs)) {
      const freeze = `  storage/freeze: { options: { frozen: ${frozen} } }\n`
      await writeFile(join(project, name), yaml.replaceAll(/http:[^\]]+/g, address) + freeze)
    }
  }

  const gate = (skipped: readonly string[], ...args: readonly string[]) =>
    run(
      project,
      command,
      'gate',
      'pre-deploy',
      '--skip',
      [...apartFromPace.slice(1), ...skipped].join(),
      ...args,
      '--',
      'echo',
      'Deployed',
    )

  const expectEachRefusal = async (): Promise<void> => {
    for (const [id, title] of Object.entries(violations)) {
      const { exitCode, text } = await gate(Object.keys(violations).filter((other) => other !== id))
      expect(exitCode, text).toBe(1)
      expect(text).toMatch(title)
      expect(text).not.toContain('Deployed')
      expect(text.includes('To deploy the fix'), text).toBe(id === 'storage/retention')
    }
  }

  it('fails its tests with a duplicate ID, and passes them with correct rules', async () => {
    await copyFile(fixture('team-rules/rules.ts'), join(plugin, 'src/rules.ts'))
    await copyFile(fixture('team-rules/cases.ts'), join(plugin, 'src/rules.test.ts'))
    // It exports a fact, whose type the declarations must be able to name.
    for (const file of ['house-rules.ts', 'house-rules.test.ts'])
      await copyFile(join(root, 'docs/examples', file), join(plugin, 'src', file))
    const page = await readFile(join(plugin, 'src/checks/node-roles.md'), 'utf8')
    for (const name of ['memory', 'one-name', 'retention', 'freeze'])
      await writeFile(join(plugin, `src/checks/${name}.md`), page.replace('node-roles', name))
    const entry = join(plugin, 'src/plugin.ts')
    const source = `import * as rules from './rules.ts'\n${await readFile(entry, 'utf8')}`

    await writeFile(entry, source.replace('[nodeRoles]', '[nodeRoles, { ...nodeRoles }]'))
    expect(await run(plugin, 'npm', 'test')).toEqual({ exitCode: 1, text: expect.stringContaining('RP1106') })
    await writeFile(entry, source.replace('[nodeRoles]', '[nodeRoles, ...Object.values(rules)]'))
    await done(plugin, 'npm', 'test')
  })

  it('installs on its own, in a second project and next to a global command', async () => {
    await done(plugin, 'npm', 'pack', '--pack-destination', workshop)
    const packed = join(workshop, 'acme-preflight-storage-0.1.0.tgz')
    const global = ['--global', '--prefix', join(workshop, 'global')]
    await done(workshop, 'npm', 'install', ...global, inject('tarball'))
    command = join(workshop, 'global/bin/restate-preflight')

    project = await mkdtemp(join(workshop, 'shop-'))
    await writeFile(join(project, 'package.json'), '{}')
    await done(project, 'npm', 'install', '--save-dev', '--legacy-peer-deps=false', packed)
    const [, yaml = ''] = /```yaml\n(.*?)```/s.exec(await readFile(join(plugin, 'README.md'), 'utf8')) ?? []
    await writeFile(join(project, 'restate-preflight.config.yaml'), yaml)
    expect(await done(project, command, 'explain', 'storage/node-roles')).toContain('What it checks')

    const bare = await mkdtemp(join(workshop, 'bare-'))
    await done(bare, 'npm', 'install', ...global, packed)
    await copyFile(join(plugin, 'base.yaml'), join(bare, 'restate-preflight.config.yaml'))
    expect(await done(bare, command, 'checks', 'list', '--select', 'storage')).toContain('5 checks')
  })

  it(
    'stops a real gate for each violation, also with a waived node, until it is fixed',
    { timeout: 480_000 },
    async () => {
      const large = { env: { RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: '512MB' } }
      await using real = await startCluster({
        clusterName: 'shop',
        nodes: [large, {}, large],
      })
      await real.provision({ partitions: 2, logReplication: 2, partitionReplication: 2 })
      await real.waitUntilServing()
      const serveCart = (days: number) =>
        serveServices(
          [
            service({
              name: 'Cart',
              handlers: { add: async () => 1 },
              options: { journalRetention: { days } },
            }),
          ],
          real,
        )
      await using wrong = await serveCart(30)
      await using fixed = await serveCart(7)
      const developer = developerAt(real.node('n1'))
      await developer.register(wrong)
      await configure(real.node('n1').address, { frozen: true })
      await expectEachRefusal()

      await real.node('n3').kill()
      await real.waitUntilServing({ nodes: ['n1', 'n2'] })
      await gate([], '-o', 'json=report.json')
      await done(
        project,
        command,
        'waiver',
        'add',
        'health/node-alive',
        '--from',
        'report.json',
        '--reason',
        'new disk',
        '--for',
        '1h',
      )
      await expectEachRefusal()
      const waived = await gate(Object.keys(violations))
      expect(waived.exitCode, waived.text).toBe(0)
      expect(waived.text.split('\n\n').at(-1)).toContain('storage/one-name had no result')

      await real.node('n3').start()
      await real.waitUntilServing()
      await real.node('n2').stopGracefully()
      await real.node('n2').start(large)
      await real.waitUntilServing()
      await configure(real.node('n1').address, { frozen: false })
      const deployed = { exitCode: 0, text: expect.stringMatching(/Deployed$/) }
      expect(await gate(['storage/retention'])).toEqual(deployed)
      await developer.register(fixed)
      const after = await gate([])
      expect(after).toEqual(deployed)
      expect(after.text).toMatch(/✓ storage +A +5 passed/)
      expect(await gate([], '--cluster', 'staging')).toEqual(deployed)
    },
  )
})
