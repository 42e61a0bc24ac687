import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, readlinkSync, statSync, symlinkSync, watch, writeFileSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import { replaceFile } from '../src/output/replace-file.ts'
import { temporaryFolder } from './folder.ts'

describe('replaceFile', () => {
  it('writes a new file and leaves nothing else behind', async () => {
    await using folder = await temporaryFolder()
    replaceFile(folder.file('a.prom'), 'new')
    expect(readFileSync(folder.file('a.prom'), 'utf8')).toBe('new')
    expect(readdirSync(folder.path)).toEqual(['a.prom'])
  })

  it('creates missing folders', async () => {
    await using folder = await temporaryFolder()
    replaceFile(folder.file('reports/today/a.json'), 'new')
    expect(readFileSync(folder.file('reports/today/a.json'), 'utf8')).toBe('new')
  })

  it('replaces an old file instead of writing into it, and keeps its mode', async () => {
    await using folder = await temporaryFolder()
    const file = folder.file('a.prom')
    writeFileSync(file, 'old', { mode: 0o604 })
    const before = statSync(file)
    replaceFile(file, 'new')
    const after = statSync(file)
    expect(readFileSync(file, 'utf8')).toBe('new')
    expect(after.ino).not.toBe(before.ino)
    expect(after.mode).toBe(before.mode)
  })

  it('has the given mode, regardless of the old file', async () => {
    await using folder = await temporaryFolder()
    const file = folder.file('a.json')
    writeFileSync(file, 'old', { mode: 0o644 })
    replaceFile(file, 'new', 0o600)
    expect(statSync(file).mode & 0o777).toBe(0o600)
  })

  it('never shows a partly written file with the same extension', async () => {
    await using folder = await temporaryFolder()
    const seen: (string | null)[] = []
    const watcher = watch(folder.path, (_, name) => seen.push(name))
    replaceFile(folder.file('a.prom'), 'x'.repeat(2 ** 20))
    await expect.poll(() => seen.includes('a.prom'), { timeout: 5_000 }).toBe(true)
    watcher.close()
    expect(seen.filter((name) => name?.endsWith('.prom') === true && name !== 'a.prom')).toEqual([])
  })

  it('keeps a symbolic link', async () => {
    await using folder = await temporaryFolder()
    writeFileSync(folder.file('real'), 'old')
    symlinkSync('real', folder.file('link'))
    replaceFile(folder.file('link'), 'new')
    expect(readlinkSync(folder.file('link'))).toBe('real')
    expect(readFileSync(folder.file('real'), 'utf8')).toBe('new')
  })

  it('writes into a pipe', async () => {
    await using folder = await temporaryFolder()
    const pipe = folder.file('pipe')
    execFileSync('mkfifo', [pipe])
    const reader = spawn('cat', [pipe], { stdio: ['ignore', 'pipe', 'inherit'], timeout: 5_000 })
    await once(reader, 'spawn')
    replaceFile(pipe, 'through')
    expect(await text(reader.stdout)).toBe('through')
  })

  it('leaves nothing behind if it fails', async () => {
    await using folder = await temporaryFolder()
    replaceFile(folder.file('file'), 'old')
    expect(() => replaceFile(folder.file('file/a.prom'), 'new')).toThrow(/EEXIST|ENOTDIR/)
    expect(readdirSync(folder.path)).toEqual(['file'])
  })
})
