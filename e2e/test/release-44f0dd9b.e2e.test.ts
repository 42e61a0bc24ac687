import { renameSync } from 'node:fs'
import { expect, it } from 'vitest'
import { preflight } from '../src/preflight.ts'
import { release } from '../src/release.ts'

const files = release('44f0dd9b')
// Under their own names, each run would find them.
renameSync(files.path('restate-preflight.config.yaml'), files.path('own.yaml'))
renameSync(files.path('waivers.yaml'), files.path('accepted.yaml'))

const table = [...files.text('README.md').matchAll(/^\| `(.+)` \| (\d) \| (.+) \|$/gm)].filter(
  ([, line = '']) => /^[a-z-]+ /.test(line),
)

it('has the command lines of that release', () => {
  expect(table).toHaveLength(21)
})

it.for(table.map((row) => row.slice(1)))('%s exits with %s', async ([line = '', code, shown = '']) => {
  const { exitCode, stdout, stderr } = await preflight(line.split(' '), {
    cwd: files.path('.'),
    env: { ALERTS_TOKEN: 'any' },
  })
  expect(`${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')).toContain(shown)
  expect(exitCode).toBe(Number(code))
})

it('keeps the finding of a custom check that a saved snapshot cannot show again', async () => {
  const args = ['check', 'acme', '--config', 'own.yaml', '--from', 'snapshot-handler-fails.json']
  expect(await preflight(args, { cwd: files.path('.'), env: { ALERTS_TOKEN: 'any' } })).toMatchObject({
    exitCode: 1,
  })
})
