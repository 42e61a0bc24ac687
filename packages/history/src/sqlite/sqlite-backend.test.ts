import { execFileSync } from 'node:child_process'
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { gunzipSync } from 'node:zlib'
import { mountDisk } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { runAt, shopIn } from '../../test/runs.ts'
import { copyHistory, historyAt, openHistory } from '../index.ts'

let folder: string
let files = 0
const newFile = () => join(folder, `${files++}.db`)
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'history-'))
})
afterAll(() => {
  rmSync(folder, { recursive: true })
})

describe('a history in a file', () => {
  it('creates missing folders, and a file that only its owner can read', async () => {
    const file = join(folder, 'a', 'b', 'history.db')
    await (await openHistory(file))[Symbol.asyncDispose]()
    expect(statSync(file).mode & 0o777).toBe(0o600)
  })

  it('reports a damaged file', async () => {
    const file = newFile()
    writeFileSync(file, 'not a database, but long enough to be checked'.repeat(100))
    await expect(openHistory(file)).rejects.toThrow(expect.objectContaining({ code: 'RP1222' }))
  })

  it('reports a file that cannot be opened', async () => {
    await expect(openHistory(folder)).rejects.toThrow(expect.objectContaining({ code: 'RP1221' }))
  })

  it('gives up on another writer, and works again after it', async () => {
    const file = newFile()
    await using history = await openHistory(file, { busyTimeoutMs: 50 })
    using other = new DatabaseSync(file)
    other.exec('begin immediate')
    const run = await runAt(0)
    await expect(history.record(run)).rejects.toThrow('database is locked')
    other.exec('rollback')
    expect(await history.record(run)).toEqual(run.report)
  })

  it.each([0, 2, 99])('leaves every byte of another database with version %i', async (version) => {
    const file = newFile()
    {
      using other = new DatabaseSync(file)
      other.exec(`create table run (id text); pragma user_version = ${version}`)
    }
    const bytes = readFileSync(file)
    await expect(openHistory(file)).rejects.toMatchObject({ code: 'RP1241' })
    expect(readFileSync(file).equals(bytes)).toBe(true)
  })

  it('reports a full disk when the database is created', async () => {
    await expect(openHistory(newFile(), { maxBytes: 4096 })).rejects.toThrow('database or disk is full')
  })

  it('can be read on a full disk, and records again when there is room', async ({ skip }) => {
    const mounted = mountDisk()
    if ('unavailable' in mounted) return skip(mounted.unavailable)
    using disk = mounted
    const file = join(disk.path, 'history.db')
    {
      await using earlier = await openHistory(file)
      await earlier.record(await runAt(0))
    }
    disk.fill()
    {
      await using reading = await openHistory(file, { readOnly: true })
      expect(await Array.fromAsync(reading.export(await shopIn(reading)))).toHaveLength(1)
    }
    await using history = historyAt(file, { now: () => Date.UTC(2100) })
    // It fails while it is opened, and later while it is open.
    for (const minutes of [1, 2]) {
      await expect(history.record(await runAt(minutes))).rejects.toMatchObject({ code: 'RP1221' })
      disk.free()
      await history.record(await runAt(minutes))
      // After a checkpoint, one more run fits into the space of the file `-wal`.
      await history.record(await runAt(minutes + 0.5))
      disk.fill()
    }
    expect(await history.runs(await shopIn(history), { from: 0, limit: 9 })).toHaveLength(5)
  })
})

describe.each([
  ['version 2', async (file: string) => writeFileSync(file, frozen('937a8ccf')), 12],
  ['version 3', async (file: string) => writeFileSync(file, frozen('c7e92b09')), 23],
  ['the current version', (file: string) => withOneRun(file, async () => undefined), 1],
  ['a process that was killed', (file: string) => withLogOnly(file), 1],
])('reading a history of %s', (_, create, runs) => {
  const name = 'a #1?%20.db'
  const expectUnchanged = async (place: string) => {
    // Readers also write to the file for shared memory.
    const contents = () =>
      readdirSync(place)
        .filter((file) => !(file.endsWith('-shm') && hasLog))
        .map((file) => [file, readFileSync(join(place, file)).toString('base64')])
    const hasLog = readdirSync(place).includes(`${name}-wal`)
    const before = contents()
    const copied = await Array.fromAsync(copyHistory(join(place, name), newFile(), { synchronous: 'normal' }))
    expect(copied.reduce((sum, { added }) => sum + added, 0)).toBe(runs)
    expect(contents()).toEqual(before)
  }

  it('changes no byte, and leaves no file', async () => {
    const place = newFile()
    mkdirSync(place)
    await create(join(place, name))
    await expectUnchanged(place)
  })

  it('works on a read-only disk', async ({ skip }) => {
    const mounted = mountDisk()
    if ('unavailable' in mounted) return skip(mounted.unavailable)
    using disk = mounted
    await create(join(disk.path, name))
    execFileSync('mount', ['-o', 'remount,ro', disk.path])
    await expectUnchanged(disk.path)
  })
})

it('a reader sees what another connection records, and cannot record', async () => {
  const file = newFile()
  await using writing = await openHistory(file)
  await using reading = await openHistory(file, { readOnly: true })
  await writing.record(await runAt(0))
  expect(await reading.runs(await shopIn(reading), { from: 0, limit: 9 })).toHaveLength(1)
  await expect(reading.record(await runAt(1))).rejects.toMatchObject({ code: 'RP1221' })
})

const frozen = (release: string): Buffer =>
  gunzipSync(
    readFileSync(new URL(`../../../../e2e/fixtures/releases/${release}/history.db.gz`, import.meta.url)),
  )

const withOneRun = async (file: string, whileOpen: () => Promise<void>): Promise<void> => {
  await using history = await openHistory(file, { synchronous: 'normal' })
  await history.record(await runAt(0))
  await whileOpen()
}

/** The run is only in the write-ahead log, as in a snapshot of a volume. */
const withLogOnly = (file: string): Promise<void> => {
  const live = newFile()
  return withOneRun(live, async () => {
    for (const suffix of ['', '-wal']) copyFileSync(live + suffix, file + suffix)
  })
}
