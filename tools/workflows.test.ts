import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '..')

it('actionlint accepts the workflows', ({ skip }) => {
  const workflows = globSync(['.github/workflows/*.yml', 'docs/examples/*/.github/workflows/*.yml'], {
    cwd: root,
  })
  expect(workflows).toContain('.github/workflows/release.yml')
  const { error, status, stdout, stderr } = spawnSync('actionlint', workflows, {
    cwd: root,
    encoding: 'utf8',
    timeout: 60_000,
  })
  const isMissing = error !== undefined && 'code' in error && error.code === 'ENOENT'
  skip(isMissing && process.env['CI'] === undefined, 'actionlint is not installed: run tools/programs.sh')
  expect({ error, status, output: stdout + stderr }).toEqual({ error: undefined, status: 0, output: '' })
})
