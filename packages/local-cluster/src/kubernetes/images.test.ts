import { mkdtempDisposable, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { pause } from './images.ts'

it('adds the loader of a BusyBox that is not static to its image', async ({ skip }) => {
  skip(process.platform !== 'linux', 'images need Linux')
  await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-image-'))
  await symlink(process.execPath, join(folder.path, 'busybox'))
  vi.stubEnv('PATH', `${folder.path}:${process.env['PATH']}`)
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(Object.keys(pause().files)).toContainEqual(expect.stringMatching(/\/ld-.*\.so/))
})
