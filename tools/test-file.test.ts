import { cpSync, symlinkSync, writeFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '..')
const node = (...args: readonly string[]) =>
  execa(process.execPath, args, { cwd: root, reject: false, timeout: 60_000 })
const file = 'packages/wire/test/generate.test.ts'

it('runs a test file by its path, with options of vitest', async () => {
  const { stdout } = await node('tools/test-file.ts', file, '--reporter', 'tap-flat')
  expect(stdout).toMatch(/^1\.\.1\nok 1 - test\/generate\.test\.ts/m)
})

it.for([
  [[], 'Missing test file'],
  [[file, 'packages/wire/test/gone.test.ts'], 'gone.test.ts does not exist'],
  [[file, 'tools/tidy.test.ts'], 'different packages'],
  [['README.md'], 'not in a package'],
] as const)('runs nothing for %j', async ([paths, message]) => {
  expect(await node('tools/test-file.ts', ...paths)).toMatchObject({
    exitCode: 64,
    stdout: '',
    stderr: expect.stringContaining(message),
  })
})

it.for([
  [file, 'server'],
  ['e2e', 'server,build'],
  ['./e2e/test/gate/readme.e2e.test.ts', 'server,build'],
] as const)('prepares %s with %s', async ([path, needs]) => {
  const script = "require('./tools/tasks.mjs').tasks['test:file'].needs(process.argv.slice(1)).join()"
  expect(await node('-p', script, path)).toMatchObject({ stdout: needs })
})

it.for([
  ['no stage', ['slow']],
  ['an unknown stage', ['quickly']],
  ['two stages', ['quick', 'depth']],
] as const)('fails the end-to-end stages if a file has %s', async ([, tags]) => {
  const text = tags.map((tag) => `// @module-tag ${tag}\n`).join('')
  await using clone = await mkdtempDisposable(join(tmpdir(), 'preflight-stages-'))
  for (const path of ['e2e/test', 'e2e/vitest.config.ts'])
    cpSync(join(root, path), join(clone.path, path), { recursive: true })
  for (const path of ['node_modules', 'vitest.base.ts']) symlinkSync(join(root, path), join(clone.path, path))
  writeFileSync(join(clone.path, 'e2e/test/nodes/new.e2e.test.ts'), text)
  expect(await node(join(clone.path, 'e2e/vitest.config.ts'))).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('": test/nodes/new.e2e.test.ts\n'),
  })
})
