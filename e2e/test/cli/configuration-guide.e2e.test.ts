// @module-tag commands
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { blockOf } from '../../src/guides.ts'
import { preflight } from '../../src/preflight.ts'

it.each(['restate-preflight.config.yaml', 'restate-preflight.config.ts'])(
  '%s of the guide works in an empty folder',
  async (file) => {
    const cwd = await mkdtemp(join(tmpdir(), 'preflight-guide-'))
    onTestFinished(() => rm(cwd, { recursive: true }))
    await writeFile(join(cwd, file), await blockOf('configure', file))
    const [validated, checked, listed] = await Promise.all([
      preflight(['config', 'validate'], { cwd }),
      preflight(['check', '--from', join(repository, 'e2e/recorded/tutorial/healthy.json')], { cwd }),
      preflight(['plugin', 'list', '-o', 'json'], { cwd }),
    ])
    const { length } = (
      JSON.parse(listed.stdout) as readonly { readonly checks: readonly string[] }[]
    ).flatMap(({ checks }) => checks)
    expect(validated).toEqual({
      exitCode: 0,
      stderr: '',
      stdout: expect.stringContaining(`${file}: valid. 4 plugins, ${length} checks`),
    })
    expect(checked).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/HIGH .*\s+health\/snapshots-taken/),
    })
  },
)
