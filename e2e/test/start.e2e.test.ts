import { chmod, copyFile, mkdtempDisposable } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, inject, it } from 'vitest'
import { binary, fixture, preflight } from '../src/preflight.ts'

/** How the command starts. This needs no cluster. */
describe('the command', () => {
  it('does not consume stdin, which may belong to a surrounding shell loop', async () => {
    const loop = `while read -r profile; do ${binary()} config print >/dev/null && echo "$profile"; done`
    const { stdout } = await execa('sh', ['-c', loop], {
      cwd: fixture('.'),
      input: 'default\npre-deploy\naudit\n',
      env: { FORCE_COLOR: undefined, NO_COLOR: '1' },
      timeout: 30_000,
    })
    expect(stdout.split('\n')).toEqual(['default', 'pre-deploy', 'audit'])
  })

  it('starts for a user without an entry in /etc/passwd, as in many containers', async ({ skip }) => {
    const stranger = ['setpriv', '--reuid', '12345', '--clear-groups'] as const
    if ((await execa(stranger[0], [...stranger.slice(1), 'true'], { reject: false })).failed)
      skip('needs root and setpriv')
    // Our Node.js is in the checkout, which other users may be unable to enter.
    await using bin = await mkdtempDisposable(fixture('bin-'))
    const node = join(bin.path, 'node')
    await copyFile(process.execPath, node)
    for (const path of [inject('installation'), bin.path, node]) await chmod(path, 0o755)
    const outcome = await preflight(['version'], {
      within: [...stranger, 'env', '-u', 'HOME', '-u', 'SHELL'],
      env: { PATH: `${bin.path}${delimiter}${process.env['PATH'] ?? ''}` },
    })
    expect(outcome).toMatchObject({ exitCode: 0, stderr: '' })
  })
})
