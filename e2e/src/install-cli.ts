import { cp, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import type { TestProject } from 'vitest/node'

declare module 'vitest' {
  interface ProvidedContext {
    /** A folder in which the packed CLI is installed as a user would install it. */
    readonly installation: string
    /** The package file, as it would be published. */
    readonly tarball: string
  }
}

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Packs what is published and installs it outside of the workspace, once for all tests. */
export default async function installCli(project: TestProject): Promise<() => Promise<void>> {
  const installation = await mkdtemp(join(tmpdir(), 'preflight-e2e-'))
  const npm = execa({ cwd: installation, timeout: 120_000 })
  // The package is already built.
  await npm('npm', ['pack', '--ignore-scripts', join(root, 'packages/cli')])
  const [packed = ''] = await readdir(installation)
  const tarball = join(installation, packed)
  await writeFile(
    join(installation, 'package.json'),
    JSON.stringify({ name: 'a-user', private: true, type: 'module' }),
  )
  await npm('npm', ['install', '--offline', '--no-audit', tarball])
  await cp(join(root, 'e2e/fixtures'), installation, { recursive: true })
  project.provide('installation', installation)
  project.provide('tarball', tarball)
  return () => rm(installation, { recursive: true, force: true })
}
