import { mkdtempDisposable, readdir, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, it, vi } from 'vitest'
import { availableVersions, serverBinary } from '../src/binaries.ts'

afterEach(() => vi.unstubAllEnvs())

it('skips a version without a build for the platform and prints why, except in CI', () => {
  vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin')
  const warn = vi.spyOn(console, 'warn').mockReturnValue()
  vi.stubEnv('CI', undefined)
  expect(availableVersions()).toEqual(['1.8.1', '1.7.12'])
  expect(warn.mock.calls.join()).toMatch(/^SKIPPED .* no build of restate-server 1.6.2 for darwin-/)
  vi.stubEnv('CI', 'true')
  expect(availableVersions).toThrow('not skipped')
})

it('asks npm for one server only, and keeps nothing of a download with another checksum', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'binaries-'))
  const npm = '#!/bin/sh\necho "$2" >> "$0.log"; echo other > server.tgz\n'
  await writeFile(join(folder.path, 'npm'), npm, { mode: 0o755 })
  vi.stubEnv('PATH', folder.path).stubEnv('XDG_CACHE_HOME', folder.path)
  expect(() => serverBinary('1.8.1')).toThrow('does not match checksums.json')
  expect(await readFile(join(folder.path, 'npm.log'), 'utf8')).toBe(
    `@restatedev/restate-server-${process.platform}-${process.arch}@1.8.1\n`,
  )
  expect(await readdir(join(folder.path, 'restate-preflight-binaries'))).toEqual([])
})
