import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { mountDisk } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { runAt, shopIn } from '../../test/runs.ts'
import { historyAt, openHistory } from '../index.ts'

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

  it('waits for another writer only as long as it may', async () => {
    const file = newFile()
    await using history = await openHistory(file, { busyTimeoutMs: 50 })
    using other = new DatabaseSync(file)
    other.exec('begin immediate')
    const run = await runAt(0)
    const start = performance.now()
    await expect(history.record(run)).rejects.toThrow('database is locked')
    expect(performance.now() - start).toBeLessThan(4_000)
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
      await using reading = await openHistory(file, { mustExist: true })
      expect(await Array.fromAsync(reading.export(await shopIn(reading)))).toHaveLength(1)
    }
    await using history = historyAt(file)
    // It fails while it is opened, and later while it is open.
    for (const minutes of [1, 2]) {
      await expect(history.record(await runAt(minutes))).rejects.toMatchObject({ code: 'RP1221' })
      disk.free()
      await history.record(await runAt(minutes))
      disk.fill()
    }
    expect(await history.runs(await shopIn(history), { from: 0, limit: 9 })).toHaveLength(3)
  })
})
