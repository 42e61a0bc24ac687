// @module-tag commands
import { globSync } from 'node:fs'
import { chmod, copyFile, mkdir, mkdtempDisposable, readFile, stat, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, inject, it } from 'vitest'
import { parse } from 'yaml'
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

  it('does not run the plugins that oclif would find in its data folder', async () => {
    await using folder = await mkdtempDisposable(fixture('data-'))
    const data = join(folder.path, 'restate-preflight')
    const plugin = join(data, 'node_modules/extra')
    await mkdir(plugin, { recursive: true })
    const write = (file: string, value: object) => writeFile(file, JSON.stringify(value))
    await write(join(data, 'package.json'), {
      oclif: { schema: 1, plugins: [{ name: 'extra', type: 'user' }] },
    })
    await write(join(plugin, 'package.json'), {
      name: 'extra',
      version: '1.0.0',
      oclif: { hooks: { init: './init.js' } },
    })
    await writeFile(
      join(plugin, 'init.js'),
      "console.error('the plugin has run'); exports.default = () => {}",
    )
    const env = { XDG_DATA_HOME: folder.path }
    expect(await preflight(['config', 'print'], { env })).toMatchObject({ exitCode: 0, stderr: '' })
  })

  it('says that its working directory was deleted', async () => {
    await using folder = await mkdtempDisposable(fixture('deleted-'))
    const within = ['sh', '-c', 'mkdir gone && cd gone && rmdir ../gone && exec "$@"', 'sh'] as const
    expect(await preflight(['check'], { cwd: folder.path, within })).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('RP1042'),
    })
  })

  it('keeps the changes of all processes that edit the waivers at once', async () => {
    await using folder = await mkdtempDisposable(fixture('waivers-'))
    const waiver = (...args: readonly string[]) =>
      preflight(['waiver', ...args, '--waivers', join(folder.path, 'waivers.yaml')])
    const add = (id: string) =>
      waiver('add', 'health/node-alive', '-s', 'n1', '--id', id, '--for', '1d', '--reason', 'a new disk')
    await add('old')
    const ids = ['a', 'b', 'c', 'd', 'e', 'f']
    const outcomes = await Promise.all([...ids.map(add), waiver('remove', 'old')])
    expect(outcomes.filter(({ exitCode }) => exitCode !== 0)).toEqual([])
    const { waivers } = parse(await readFile(join(folder.path, 'waivers.yaml'), 'utf8')) as {
      waivers: { id: string }[]
    }
    expect(waivers.map(({ id }) => id).toSorted()).toEqual(ids)
    expect(globSync('*', { cwd: folder.path })).toEqual(['waivers.yaml'])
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
    // Only its owner can enter a temporary folder.
    await using home = await mkdtempDisposable(fixture('home-'))
    const env = { PATH: `${bin.path}${delimiter}${process.env['PATH'] ?? ''}`, HOME: home.path }
    expect(await preflight(['version'], { within: stranger, env })).toMatchObject({ exitCode: 0, stderr: '' })
  })
})
