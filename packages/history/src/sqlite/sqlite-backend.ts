import { closeSync, existsSync, mkdirSync, openSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { PreflightError } from '@restate-preflight/core'
import { errorCodes, messageOf } from '@restate-preflight/core/host'
import { Kysely, sql } from 'kysely'
import type { Backend, Queries } from '../store/database.ts'
import { checkedVersion, noHistoryAt, type OpenOptions } from '../store/schema-version.ts'
import { resultCodeOf, sqliteDialect } from './driver.ts'
import { migrations } from './migrations.ts'
import { type Opening, privateCopy, waysToRead } from './read-only.ts'

/** For new files. Only a few runs fit into a page of the default size, and an eighth of it stays empty. */
const pageBytes = 16_384

export interface SqliteOptions extends OpenOptions {
  /** Further runs are refused with RP1221, as on a full disk. Default: no limit. */
  readonly maxBytes?: number
  /** How long a writer waits for another process. Default: 5 s. */
  readonly busyTimeoutMs?: number
  /** With `normal`, the last runs can be lost if the machine crashes, but runs do not wait for the disk. Default: `full`. */
  readonly synchronous?: 'full' | 'normal'
  /** The clock. Default: `Date.now`. */
  readonly now?: () => number
}

/** A history in a file. */
export const sqliteBackend = (file: string, options: SqliteOptions): Backend => ({
  open: () => (options.readOnly === true ? openToRead(file, options) : openToWrite(file, options)),
  // SQLite has one writer at a time.
  serialize: async () => undefined,
  afterWrite: writeThrough(options),
  // An open file keeps its tables, even if it is deleted.
  isGone: () => false,
  errorOf: (cause) => {
    const message = `${file}: ${messageOf(cause)}`
    const code = resultCodeOf(cause)
    return new PreflightError(
      code === 'damaged' ? errorCodes.damagedHistory : errorCodes.historyNotAccessible,
      message,
      {
        target: file,
        cause,
        ...(code === 'busy' && {
          fix: { text: 'Another process is writing to this file. Try again when it has finished.' },
        }),
      },
    )
  },
})

const checkpointMs = 10_000

/** SQLite keeps up to 1,000 pages in the file `-wal`, so a copy of the history alone could lack hours of runs, or all of them. */
const writeThrough = ({ now = Date.now }: SqliteOptions): Backend['afterWrite'] => {
  let lastMs = -Infinity
  return async (db) => {
    if (Math.abs(now() - lastMs) < checkpointMs) return
    lastMs = now()
    // The transaction is already safe, and the next write tries again.
    await pragma(db, 'wal_checkpoint(passive)').catch(() => undefined)
  }
}

const openToWrite = async (file: string, options: SqliteOptions): Promise<Queries> => {
  const { maxBytes, synchronous = 'full' } = options
  if (!existsSync(file)) {
    mkdirSync(dirname(file), { recursive: true })
    // Snapshots contain names and addresses of the cluster.
    closeSync(openSync(file, 'a', 0o600))
  }
  const database = new DatabaseSync(file)
  return connect(database, options, async (db) => {
    // Nothing is written before the file is known to be a history.
    const version = await versionOf(db, file)
    if (version === 0) await pragma(db, `page_size = ${pageBytes}`)
    await pragma(db, 'journal_mode = wal')
    await pragma(db, `synchronous = ${synchronous}`)
    if (maxBytes !== undefined) await pragma(db, `max_page_count = ${Math.ceil(maxBytes / pageBytes)}`)
    if (version < migrations.length) await migrate(db, database, file)
  })
}

const openToRead = async (file: string, options: SqliteOptions): Promise<Queries> => {
  if (!existsSync(file)) throw noHistoryAt(file)
  const { shared, alone } = waysToRead(file)
  try {
    return await read(file, shared, options)
  } catch (error) {
    const code = resultCodeOf(error)
    if (code === undefined || code === 'busy' || code === 'damaged') throw error
    return read(file, alone, options)
  }
}

/** An earlier version is migrated in a copy, so that the release that wrote it can still use the file. */
const read = async (file: string, opening: Opening, options: SqliteOptions): Promise<Queries> => {
  let version = 0
  const original = await connect(new DatabaseSync(opening.uri), options, async (db) => {
    await pragma(db, `locking_mode = ${opening.locking}`)
    await pragma(db, 'query_only = on')
    version = await versionOf(db, file)
    if (version === 0) throw noHistoryAt(file)
  })
  if (version === migrations.length) return original
  await original.destroy()
  const copy = privateCopy(opening)
  return connect(copy, options, async (db) => {
    await migrate(db, copy, file)
    await pragma(db, 'query_only = on')
  })
}

/** Closes the database if it cannot be prepared. */
const connect = async (
  database: DatabaseSync,
  { busyTimeoutMs = 5_000 }: SqliteOptions,
  prepare: (db: Queries) => Promise<void>,
): Promise<Queries> => {
  const db: Queries = new Kysely({ dialect: sqliteDialect(database, busyTimeoutMs) })
  try {
    await prepare(db)
    return db
  } catch (error) {
    database.close()
    throw error
  }
}

const pragma = (db: Queries, setting: string) => sql.raw(`pragma ${setting}`).execute(db)

const migrate = (db: Queries, database: DatabaseSync, file: string): Promise<void> =>
  db.transaction().execute(async (transaction) => {
    // Another process may have migrated the database in the meantime.
    for (const migration of migrations.slice(await versionOf(transaction, file))) database.exec(migration)
    database.exec(`pragma user_version = ${migrations.length}`)
  })

/** Other programs also set a version, so the tables decide. */
const versionOf = async (db: Queries, file: string): Promise<number> => {
  const { rows } = await sql<{ version: number; name: string | null }>`
    select user_version as version, name from pragma_user_version left join sqlite_schema on type = 'table'`.execute(
    db,
  )
  const version = rows[0]?.version ?? 0
  const tables = rows.flatMap(({ name }) => name ?? [])
  const isOurs = version === 0 ? tables.length === 0 : firstTables.every((name) => tables.includes(name))
  return checkedVersion(file, { version, newest: migrations.length, foreignTables: isOurs ? null : tables })
}

/** The tables that every version has. */
const firstTables = ['cluster', 'run', 'period', 'latest']
