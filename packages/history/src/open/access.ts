import { PreflightError } from '@restate-preflight/core'
import { checkLocation, historyName, isPostgresUrl } from '../location.ts'
import { sqliteBackend, type SqliteOptions } from '../sqlite/sqlite-backend.ts'
import {
  type Access,
  type Backend,
  beginTransaction,
  type Queries,
  type StoreContext,
} from '../store/database.ts'

export interface HistoryOptions extends SqliteOptions {
  /** Receives RP1240 for each damaged value that is skipped. */
  readonly onDamage?: (error: PreflightError) => void
}

/** Prepares the access to a file, or to a PostgreSQL database. */
export const accessTo = (location: string, options: HistoryOptions): Access => {
  const name = historyName(location)
  let backend: Promise<Backend> | undefined
  let opened: Promise<Queries> | undefined
  let isClosed = false

  const close = async () => {
    const closing = opened
    opened = undefined
    const db = await closing?.catch(() => undefined)
    await db?.destroy()
  }
  const use = async <T>(action: (db: Queries, backend: Backend) => Promise<T>): Promise<T> => {
    const kind = await (backend ??= backendOf(location, options))
    try {
      if (isClosed) throw new Error('the history is closed')
      opened ??= kind.open().catch((error: unknown) => {
        opened = undefined
        throw error
      })
      return await action(await opened, kind)
    } catch (error) {
      if (kind.isGone(error)) await close()
      throw PreflightError.is(error) ? error : kind.errorOf(error)
    }
  }
  const sessionOf = (db: Queries, { serialize }: Backend): StoreContext => ({
    db,
    serialize: (key) => serialize(db, key),
    damaged: (what) => options.onDamage?.(damageOf(name, what)),
  })
  return {
    name,
    read: (action) => use((db, kind) => action(sessionOf(db, kind))),
    write: (action) =>
      use(async (db, kind) => {
        const result = await beginTransaction(db).execute((inner) => action(sessionOf(inner, kind)))
        await kind.afterWrite(db)
        return result
      }),
    [Symbol.asyncDispose]: async () => {
      isClosed = true
      await close()
    },
  }
}

/** The error about a stored value that cannot be read. */
export const damageOf = (history: string, what: string): PreflightError =>
  new PreflightError('RP1240', `${history}: ${what} is damaged.`, { target: history })

/** The driver for PostgreSQL is only loaded if it is needed. */
const backendOf = async (location: string, options: HistoryOptions): Promise<Backend> => {
  checkLocation(location)
  return isPostgresUrl(location)
    ? (await import('../postgres/postgres-backend.ts')).postgresBackend(location, options)
    : sqliteBackend(location, options)
}
