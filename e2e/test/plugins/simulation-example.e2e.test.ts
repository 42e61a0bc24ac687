// @module-tag commands
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, inject, it } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { fixture } from '../../src/preflight.ts'

it('the example of a simulated cluster prints the output on its page, in a project of a user', async () => {
  const text = (path: string) => readFile(join(repository, 'docs', path), 'utf8')
  const page = await text('explanation/simulated-clusters.md')
  const [, output] = /prints:\n\n```text\n([^]*?)\n```/.exec(page) ?? []
  await writeFile(fixture('simulate-a-cluster.ts'), await text('examples/simulate-a-cluster.ts'))
  const { stdout } = await execa('node', ['simulate-a-cluster.ts'], {
    cwd: inject('installation'),
    timeout: 300_000,
  })
  expect(stdout).toBe(output)
})
