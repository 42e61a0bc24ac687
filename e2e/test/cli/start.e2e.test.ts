import { globSync } from 'node:fs'
import { chmod, copyFile, mkdtempDisposable, readFile, stat, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, inject, it } from 'vitest'
import { binary, fixture, preflight } from '../../src/preflight.ts'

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

  it('reuses its cache of compiled code, and replaces a damaged one', async () => {
    await using folder = await mkdtempDisposable(fixture('cache-'))
    const start = async () => {
      const within = ['env', '-u', 'NODE_DISABLE_COMPILE_CACHE', `NODE_COMPILE_CACHE=${folder.path}`] as const
      expect(await preflight(['version'], { within })).toMatchObject({ exitCode: 0, stderr: '' })
      const [file = ''] = globSync(join(folder.path, '**/script-*'))
      return { file, inode: (await stat(file)).ino }
    }
    const first = await start()
    expect(await start()).toEqual(first)

    await writeFile(first.file, (await readFile(first.file)).fill(0, 10_000, 20_000))
    expect(await start()).not.toEqual(first)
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
