// @module-tag one-node
import { copyFile, mkdir, mkdtemp, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { buildServerImage, whyNoContainers } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { readmeBlocks } from '../../src/guides.ts'
import { fixture } from '../../src/preflight.ts'

// Skipped only without Docker, and never with CI=true.
it.skipIf(await whyNoContainers())(
  'the example for authors runs the rule of the README in a container',
  async () => {
    const cwd = await mkdtemp(fixture('container-'))
    await mkdir(join(cwd, 'node_modules'))
    await symlink(join(repository, 'node_modules/testcontainers'), join(cwd, 'node_modules/testcontainers'))
    await copyFile(join(repository, 'docs/examples/in-a-container.test.ts'), join(cwd, 'rules.test.ts'))
    await writeFile(join(cwd, 'rules.ts'), await readmeBlocks('ts'))
    await writeFile(join(cwd, 'restate-preflight.config.yaml'), await readmeBlocks('yaml'))
    // Nothing is pulled from a registry, not even the helper that cleans up.
    const env = {
      RESTATE_IMAGE: await buildServerImage(cwd),
      TESTCONTAINERS_RYUK_DISABLED: 'true',
      npm_config_offline: 'true',
    }
    const { all } = await execa(process.execPath, ['--test', '--test-reporter=tap'], {
      cwd,
      env,
      all: true,
      reject: false,
      timeout: 300_000,
    })
    expect(all).toContain('# pass 1\n# fail 0')
  },
)
