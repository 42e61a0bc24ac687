import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { execa } from 'execa'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '..')

const packageWith = (name: string, tests: string): Record<string, unknown> => ({
  [`packages/${name}/project.json`]: {
    name: `@acme/${name}`,
    targets: { test: { command: 'vitest run', options: { cwd: '{projectRoot}' } } },
  },
  [`packages/${name}/vitest.config.ts`]: "export { default } from '../../vitest.base.ts'",
  [`packages/${name}/src/a.test.ts`]: `import { expect, it } from 'vitest'\n${tests}`,
})

const workspace: Record<string, unknown> = {
  'package.json': { name: 'acme', type: 'module' },
  'nx.json': { analytics: false, neverConnectToCloud: true, useDaemonProcess: false },
  'project.json': {
    name: 'workspace',
    targets: {
      typecheck: { command: 'echo error TS$((2300 + 22)); exit 1' },
      quick: { executor: 'nx:noop', dependsOn: ['typecheck', { projects: ['@acme/*'], target: 'test' }] },
    },
  },
  'tools/seed-properties.ts': '',
  'tools/keep-evidence.ts': '',
  ...packageWith('good', "it('a', () => console.log('chatter')); it('b', ({ skip }) => skip('no Helm'))"),
  ...packageWith('bad', "it('c', () => expect('x\\n'.repeat(500) + ['the', 'end'].join(' ')).toBe(''))"),
}

it('prints a line for each package, the skips, the whole failures and the total, without colors', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-run-'))
  const at = (path: string): string => join(folder.path, path)
  for (const [path, content] of Object.entries(workspace)) {
    mkdirSync(dirname(at(path)), { recursive: true })
    writeFileSync(at(path), typeof content === 'string' ? content : JSON.stringify(content))
  }
  for (const path of ['vitest.base.ts', 'tools/run-tests.ts', 'tools/quiet-run.ts', 'tools/test-results.ts'])
    cpSync(join(root, path), at(path))
  symlinkSync(join(root, 'node_modules'), at('node_modules'))

  const { exitCode, stdout } = await execa(process.execPath, ['tools/run-tests.ts', 'quick'], {
    cwd: folder.path,
    // The variables of the nx that runs this test would lead back to the repository.
    extendEnv: false,
    env: { PATH: [at('node_modules/.bin'), process.env['PATH']].join(delimiter), HOME: folder.path },
    reject: false,
  })
  expect(exitCode).toBe(1)
  expect(stdout).toMatch(/^✓ packages.good +2 tests .*1 skipped/m)
  expect(stdout).toMatch(/^✗ packages.bad .*: no Helm\n.*\+ the end\n.*To repeat it.*✗ Failed: 3 tests/ms)
  expect(stdout).toMatch(/✗ workspace:typecheck.*error TS2322/s)
  expect(stdout).not.toContain('chatter')
  expect(stdout).not.toContain('\u001b')
}, 120_000)
