// @module-tag advice
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { copyRepository, installNode, installTimeoutMs, nodeVersions, runIn } from './installation.ts'

it.each(nodeVersions)('installs from Git with Node.js %s', { timeout: installTimeoutMs }, async (version) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-git-'))
  const [source, cwd] = [join(folder.path, 'repository'), join(folder.path, 'project')]
  await copyRepository(source)
  await mkdir(cwd)
  await writeFile(join(cwd, 'package.json'), '{}')
  const project = { cwd, env: await installNode(folder.path, version) }

  await runIn(project, 'npm', 'install', `git+file://${source}`)

  const run = (...args: readonly string[]) => runIn(project, 'npx', '--offline', 'restate-preflight', ...args)
  expect(await run('--version')).toContain(`node-${await runIn(project, 'node', '--version')}`)
  expect(await run('checks', 'list')).toContain('health/node-alive')
})
