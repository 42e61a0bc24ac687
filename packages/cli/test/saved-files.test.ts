import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { FileLimits } from '@restate-preflight/config'
import { afterAll, describe, expect, it } from 'vitest'
import { readSavedFile, verifyReadable } from '../src/saved/read-saved-file.ts'
import { readRecording } from '../src/connect/source.ts'

const folder = mkdtempSync(join(tmpdir(), 'saved-'))
afterAll(() => rmSync(folder, { recursive: true }))

const fileWith = (content: string | Uint8Array): string => {
  const file = join(folder, 'a.json')
  writeFileSync(file, content)
  return file
}

const text = readFileSync(new URL('recorded/healthy.json', import.meta.url), 'utf8')
const snapshot = JSON.parse(text) as object
const utf16 = Buffer.from(`\uFEFF${text}`, 'utf16le')

describe('a snapshot is read', () => {
  it.each([
    ['with a byte order mark', `\uFEFF${text}`],
    ['in UTF-16', utf16],
    ['in UTF-16 and compressed', gzipSync(utf16)],
    ['with indentation and CRLF', JSON.stringify(snapshot, null, 2).replaceAll('\n', '\r\n')],
  ])('%s', async (_, content) => {
    expect(await readRecording(fileWith(content))).toEqual(snapshot)
  })

  it('with brackets, escapes and long characters in a long text', async () => {
    const json = JSON.stringify({ note: '["€\\'.repeat(1_000_000) })
    expect((await readSavedFile(fileWith(json))) === json).toBe(true)
  })
})

describe('a saved file is refused', () => {
  it.each([
    [
      'with a node that is null',
      JSON.stringify({ ...snapshot, nodes: [null] }),
      'RP1204',
      'nodes.0 is missing or invalid',
    ],
    [
      'with a wrong time',
      JSON.stringify({ ...snapshot, takenAt: 'now' }),
      'RP1204',
      'takenAt is missing or invalid',
    ],
    ['if it is truncated', gzipSync(text).subarray(0, 500), 'RP1202', 'cannot be decompressed'],
    ['if it is empty', '', 'RP1202', 'is not valid JSON'],
    ['if it is deep', '['.repeat(100_000), 'RP1026', '100 levels of nesting'],
    [
      'if it unpacks to a huge list',
      gzipSync(`[${'{},'.repeat(1_000_000)}{}]`),
      'RP1026',
      '1,000,000 entries in a list',
    ],
  ])('%s', async (_, content, code, message) => {
    await expect(readRecording(fileWith(content))).rejects.toMatchObject({
      code,
      message: expect.stringContaining(message),
    })
  })

  it('if it is too large', async () => {
    const file = fileWith('{')
    truncateSync(file, 600e6)
    await expect(readRecording(file)).rejects.toThrow(
      'exceeds the limit for a snapshot or report: 500 MiB unpacked.',
    )
  })

  const small: FileLimits = { kind: 'a test', bytes: 2 ** 20, values: 1_000 }

  it.each([
    ['1 MiB unpacked', gzipSync(`[${' '.repeat(2 ** 20)}]`)],
    ['1,000 values', gzipSync(JSON.stringify(Array.from({ length: 100 }, () => Array.from({ length: 10 }))))],
  ])('past %s', async (limit, content) => {
    await expect(readSavedFile(fileWith(content), small)).rejects.toThrow(
      `exceeds the limit for a test: ${limit}.`,
    )
  })
})

describe('a snapshot is only written if it can be read again', () => {
  const limits = { kind: 'a snapshot', bytes: 2 ** 20, values: 1_000 }
  it.each([
    ['an ordinary one', JSON.stringify({ nodes: [1, 2, 3] }), true],
    ['one with too many bytes', JSON.stringify('ü'.repeat(600_000)), false],
    ['one with too many values', JSON.stringify(Array.from({ length: 2_000 }, () => 1)), false],
    ['one that is nested too deeply', `${'['.repeat(101)}${']'.repeat(101)}`, false],
  ])('%s', async (_, content, isReadable) => {
    const [read, written] = await Promise.allSettled([
      readSavedFile(fileWith(content), limits),
      Promise.resolve().then(() => verifyReadable(content, 'a.json', limits)),
    ])
    expect([read.status, written.status]).toEqual(Array(2).fill(isReadable ? 'fulfilled' : 'rejected'))
  })
})
