import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite'
import { setTimeout } from 'node:timers/promises'
import {
  CompiledQuery,
  type DatabaseConnection,
  type Dialect,
  type Driver,
  SqliteAdapter,
  SqliteIntrospector,
  SqliteQueryCompiler,
} from 'kysely'

const retryMs = 10

/** Runs the queries of kysely with `node:sqlite`, so that no native addon is needed. */
export const sqliteDialect = (database: DatabaseSync, busyTimeoutMs: number): Dialect => {
  const prepare = preparerFor(database)
  const connection: DatabaseConnection = {
    executeQuery: async <Row>({ sql, parameters }: CompiledQuery) => ({
      rows: (await whenFree(busyTimeoutMs, () =>
        prepare(sql).all(...(parameters as SQLInputValue[])),
      )) as Row[],
    }),
    streamQuery: () => {
      throw new Error('Streams are not supported')
    },
  }
  const run = async (sql: string) => void (await connection.executeQuery(CompiledQuery.raw(sql)))
  const driver: Driver = {
    init: async () => undefined,
    acquireConnection: async () => connection,
    releaseConnection: async () => undefined,
    // Transactions read before they write, so other processes must not write in the meantime.
    beginTransaction: () => run('begin immediate'),
    commitTransaction: () => run('commit'),
    rollbackTransaction: async () => {
      // If the disk is full, SQLite has already ended the transaction.
      if (database.isTransaction) await run('rollback')
    },
    destroy: async () => database.close(),
  }
  return {
    createDriver: () => driver,
    createAdapter: () => new SqliteAdapter(),
    createQueryCompiler: () => new SqliteQueryCompiler(),
    createIntrospector: (db) => new SqliteIntrospector(db),
  }
}

/** Lists of values make the number of different statements unlimited. */
const maxStatements = 100

/** Keeps statements, because preparing one takes longer than running it. */
const preparerFor = (database: DatabaseSync): ((sql: string) => StatementSync) => {
  const statements = new Map<string, StatementSync>()
  return (sql) => {
    // Some pragmas take effect when they are prepared.
    if (/^\s*pragma/iu.test(sql)) return database.prepare(sql)
    if (statements.size > maxStatements) statements.clear()
    return statements.getOrInsertComputed(sql, () => database.prepare(sql))
  }
}

/** The timeout of SQLite would block this process, and with it another connection of this process that has the lock. */
const whenFree = async <T>(timeoutMs: number, action: () => T): Promise<T> => {
  const deadline = performance.now() + timeoutMs
  for (;;) {
    try {
      return action()
    } catch (error) {
      if (resultCodeOf(error) !== 'busy' || performance.now() > deadline) throw error
      await setTimeout(retryMs)
    }
  }
}

const resultCodes: Readonly<Record<number, 'busy' | 'denied' | 'io' | 'full' | 'damaged'>> = {
  5: 'busy',
  8: 'denied',
  10: 'io',
  11: 'damaged',
  13: 'full',
  14: 'denied',
  26: 'damaged',
}

/** The kind of an error of SQLite. The upper bits of extended result codes contain details. */
export const resultCodeOf = (error: unknown): (typeof resultCodes)[number] | undefined =>
  error instanceof Error && 'errcode' in error && typeof error.errcode === 'number'
    ? resultCodes[error.errcode & 0xff]
    : undefined
