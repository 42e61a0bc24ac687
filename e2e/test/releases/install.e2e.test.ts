// @module-tag one-node
import { existsSync } from 'node:fs'
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, inject, it, vi } from 'vitest'
import { readAction, repository, runAction } from '../../src/action-runner.ts'
import { eventually } from '../../src/eventually.ts'
import { copyRepository, installNode, installTimeoutMs, nodeVersions, runIn } from './installation.ts'
import { findingOf, fixture, type Report } from '../../src/preflight.ts'
import { isRepeat } from '../../src/versions-of-run.ts'

let folder = ''
let source = ''
let cluster: LocalCluster

const run = (cwd: string, command: string, ...args: readonly string[]) => runIn({ cwd }, command, ...args)

/** A new folder with a custom check and its configuration, and without node_modules. */
const project = async (name: string): Promise<string> => {
  await cp(fixture('standalone'), join(folder, name), { recursive: true })
  return join(folder, name)
}

const expectCustomFinding = (report: Report): void => {
  expect(findingOf(report, 'acme/enough-workers').summary).toBe('Only 1 of 5 workers are registered')
  expect(report.gate.exitCode).toBe(1)
}

/** Checks the real cluster with the built-in checks and the custom one. */
const expectToCheck = async (cwd: string, command: string, ...before: readonly string[]): Promise<void> => {
  const args = [...before, 'check', '-s', cluster.addresses.join(','), '-o', 'json']
  await vi.waitFor(async () => {
    const { stdout, stderr } = await execa(command, args, { cwd, reject: false, timeout: 120_000 })
    expect(stdout, stderr).toMatch(/^\{/)
    expectCustomFinding(JSON.parse(stdout) as Report)
  }, eventually)
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'preflight-install-'))
  source = join(folder, 'repository')
  await copyRepository(source)
  cluster = await startCluster({ nodes: 1 })
  await cluster.provision({ partitions: 1 })
})

afterAll(async () => {
  await cluster.stop()
  await rm(folder, { recursive: true, force: true })
})

describe('the package file, installed globally', () => {
  const command = () => join(folder, 'global/bin/restate-preflight')
  const installed = (file: string) => join(folder, 'global/lib/node_modules/restate-preflight', file)

  beforeAll(() =>
    run(
      folder,
      'npm',
      'install',
      '--global',
      '--offline',
      '--prefix',
      join(folder, 'global'),
      inject('tarball'),
    ),
  )

  it('checks a cluster with a custom check that has no node_modules', async () => {
    await expectToCheck(await project('without-modules'), command())
  })

  it.each([
    ['api.mjs', `import { defineConfig } from 'restate-preflight'\nexport default defineConfig({})`],
    ['helpers.mjs', `import { hasAbility } from 'restate-preflight/helpers'\nexport default {}`],
    ['model.mjs', `import 'restate-preflight/model'\nexport default {}`],
    ['require.js', `module.exports = require('restate-preflight').defineConfig({})`],
  ])('provides the API to the configuration %s', async (name, text) => {
    await writeFile(join(folder, name), text)
    expect(await run(folder, command(), 'config', 'validate', '--config', name)).toContain(name)
  })

  it('uses the version of the API that a project has installed', async () => {
    const cwd = await project('own-version')
    const own = join(cwd, 'node_modules/restate-preflight/index.js')
    await mkdir(dirname(own), { recursive: true })
    await writeFile(own, `throw new Error('the copy of the project')`)
    await writeFile(join(cwd, 'workers.ts'), `import 'restate-preflight'`)
    await expect(run(cwd, command(), 'checks', 'list')).rejects.toThrow('the copy of the project')
  })

  it('has no dependencies, and contains the licenses of the bundled libraries', async () => {
    expect(await readdir(installed('.'))).not.toContain('node_modules')
    expect(await readFile(installed('dist/LICENSE'), 'utf8')).toContain('Apache License')
    expect(await readFile(installed('dist/THIRD-PARTY-LICENSES.txt'), 'utf8')).toMatch(
      /^@oclif\/core \S+\nLicense: MIT\n[^]*?Permission is hereby granted/m,
    )
  })
})

// A build from source takes minutes.
if (isRepeat)
  describe('the Git repository, installed in a project with the oldest Node.js', () => {
    let cwd = ''

    beforeAll(async () => {
      cwd = await project('from-git')
      await writeFile(join(cwd, 'package.json'), '{ "type": "module" }')
      await runIn(
        { cwd, env: await installNode(folder, nodeVersions[0]) },
        'npm',
        'install',
        `git+file://${source}`,
      )
    }, installTimeoutMs)

    it('checks a cluster with a custom check', async () => {
      await expectToCheck(cwd, 'npx', '--offline', 'restate-preflight')
    })

    it('has every entry point of the package file, with its types', async () => {
      const manifest = await readFile(join(repository, 'packages/cli/package.json'), 'utf8')
      const names = Object.keys((JSON.parse(manifest) as { readonly exports: object }).exports).map((path) =>
        join('restate-preflight', path.replace('*', 'config-v1')),
      )
      const print = 'for (const name of process.argv.slice(1)) console.log(require.resolve(name))'
      const files = (await run(cwd, 'node', '--input-type=commonjs', '-e', print, ...names)).split('\n')
      expect(files).toHaveLength(names.length)
      expect(files.filter((file) => !existsSync(file.replace(/\.js$/, '.d.ts')))).toEqual([])
    })

    it('has the schema that `config init` refers to', async () => {
      expect(await readdir(join(cwd, 'node_modules/restate-preflight/dist/schema'))).toContain(
        'config-v1.schema.json',
      )
    })
  })

if (isRepeat)
  describe('the GitHub action, built from its own repository', () => {
    it('checks a cluster with a custom check', { timeout: installTimeoutMs }, async () => {
      const config = join(await project('for-action'), 'restate-preflight.config.yaml')
      const inputs = { addresses: cluster.addresses.join(','), config }
      const { exitCode, outputs, logs } = await runAction(await readAction(), inputs, folder, {
        actionPath: source,
      })
      expect(exitCode, logs['install']).toBe(1)
      expectCustomFinding(JSON.parse(await readFile(outputs['report'] ?? '', 'utf8')) as Report)
    })
  })
