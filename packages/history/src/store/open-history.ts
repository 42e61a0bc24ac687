import { closeSync, mkdirSync, openSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { PreflightError } from '@restate-preflight/core'
import { createHistory, type History } from './history.ts'
import { migrate } from './migrations.ts'

/** The default of SQLite. */
const pageBytes = 4096

export interface HistoryOptions {
  /** Further runs are refused with RP1221, as on a full disk. Default: no limit. */
  readonly maxBytes?: number
  /** How long a writer waits for another process. It blocks this process. Default: 5 s. */
  readonly busyTimeoutMs?: number
  /** With `normal`, the last runs can be lost if the machine crashes, but runs do not wait for the disk. Default: `full`. */
  readonly synchronous?: 'full' | 'normal'
}

/**
 * Opens the database of recorded runs and creates it if it does not exist. Several processes can use it at the same time.
 * @throws PreflightError RP1221 if it cannot be opened, RP1222 if it is damaged, RP1223 if a newer version of this tool has written it.
 */
export const openHistory = (file: string, options: HistoryOptions = {}): Promise<History> =>
  Promise.resolve().then(() => openFile(file, options))

const openFile = (
  file: string,
  { maxBytes, busyTimeoutMs = 5_000, synchronous = 'full' }: HistoryOptions,
): History => {
  const database = guarded(file, () => {
    mkdirSync(dirname(file), { recursive: true })
    // Snapshots contain names and addresses of the cluster.
    closeSync(openSync(file, 'a', 0o600))
    return new DatabaseSync(file, { timeout: busyTimeoutMs })
  })
  try {
    const newer = guarded(file, () => {
      // By default, a run that was reported as recorded survives a crash of the process and of the machine.
      database.exec(
        `pragma journal_mode = wal; pragma synchronous = ${synchronous}; pragma foreign_keys = on`,
      )
      if (maxBytes !== undefined) database.exec(`pragma max_page_count = ${Math.ceil(maxBytes / pageBytes)}`)
      return migrate(database)
    })
    if (newer !== null)
      throw new PreflightError('RP1223', `${file} has schema version ${newer}`, { target: file })
  } catch (error) {
    database.close()
    throw error
  }
  return createHistory(database, (action) => guarded(file, action))
}

/** Translates errors of the file system and of SQLite. */
const guarded = <T>(file: string, action: () => T): T => {
  try {
    return action()
  } catch (cause) {
    if (PreflightError.is(cause)) throw cause
    const reason = cause instanceof Error ? cause.message : String(cause)
    throw new PreflightError(isDamage(cause) ? 'RP1222' : 'RP1221', `${file}: ${reason}`, {
      target: file,
      cause,
    })
  }
}

/** SQLITE_CORRUPT and SQLITE_NOTADB. The upper bits of extended result codes contain details. */
const damages = [11, 26]

const isDamage = (error: unknown): boolean =>
  error instanceof Error &&
  'errcode' in error &&
  typeof error.errcode === 'number' &&
  damages.includes(error.errcode & 0xff)
