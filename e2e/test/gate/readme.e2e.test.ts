// @module-tag quick
/** Runs the commands and the rule of the README as they are printed. If Docker works, testcontainers starts the cluster. */
import { copyFile, mkdir, mkdtempDisposable, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { findFreePorts, startClusterAnywhere } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { expect, inject, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { readmeBlocks } from '../../src/guides.ts'
import { apartFromPace } from '../../src/preflight.ts'

it('installs from the package file, checks a cluster, and serves the three uses', async ({ annotate }) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-readme-'))
  await using cluster = await startClusterAnywhere({ nodes: 1 }, annotate)
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  const at = (...names: readonly string[]) => join(folder.path, ...names)
  await mkdir(at('release'))
  await copyFile(inject('tarball'), at('release', basename(inject('tarball'))))
  await writeFile(at('deploy.sh'), '#!/bin/sh\necho deployed\n', { mode: 0o755 })
  const env = {
    HOME: folder.path,
    XDG_STATE_HOME: at('state'),
    npm_config_offline: 'true',
    FORCE_COLOR: undefined,
    RESTATE_PREFLIGHT_SKIP: apartFromPace.at(-1),
  }
  // The scripts of the checkout have their own steps in CI.
  const lines = (await readmeBlocks('sh')).split('\n').filter((line) => !/^$|^npm (?:run|test)/.test(line))
  const [install, setPath, check, gate, audit, serve, ...others] = lines
  expect(others).toEqual([])
  const { host } = new URL(cluster.node('n1').address)
  const run = (line = '') =>
    execa('sh', ['-c', `${setPath}; exec ${line.replace('HOST:5122', host)}`], {
      cwd: folder.path,
      env,
      reject: false,
      timeout: 180_000,
    })

  expect(await run(install)).toMatchObject({ exitCode: 0 })
  expect(await run(check)).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^Passed: grade [AB]/m),
  })
  expect(await run(gate)).toMatchObject({ exitCode: 0, stdout: 'deployed' })
  expect(await run(audit)).toMatchObject({ exitCode: 0 })
  expect((await run('restate-preflight history -o json')).stdout).toContain(cluster.name)
  await writeFile(at('restate-preflight.config.yaml'), await readmeBlocks('yaml'))
  await writeFile(at('rules.ts'), await readmeBlocks('ts'))
  const refused = await run(gate)
  expect(refused).toMatchObject({ exitCode: 1, stdout: '' })
  expect(refused.stderr).toMatch(/There are fewer than three nodes[^]*Add a node\./)

  await rm(at('restate-preflight.config.yaml'))
  // The default port may be in use on this machine.
  const listen = `127.0.0.1:${(await findFreePorts(1))[0]}`
  const serving = run(serve?.replace(' -s ', ` --listen ${listen} -s `))
  try {
    const dashboard = async () => (await fetch(`http://${listen}/api/clusters`)).json()
    await expect.poll(dashboard, { ...eventually, interval: 500 }).toMatchObject([{ healthy: true }])
  } finally {
    serving.kill()
    await serving
  }
})
