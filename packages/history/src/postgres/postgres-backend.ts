import { PreflightError } from '@restate-preflight/core'
import { messageOf } from '@restate-preflight/core/host'
import { Kysely, PostgresDialect, type PostgresPool, type PostgresPoolClient, sql } from 'kysely'
import pg from 'pg'
import { historyName } from '../location.ts'
import type { Backend, Queries, Tables } from '../store/database.ts'
import { checkedVersion, noHistoryAt, type OpenOptions } from '../store/schema-version.ts'
import { postgresConnection, postgresSchema } from './connection.ts'
import { migrations } from './migrations.ts'

const undefinedTable = '42P01'

/** A history in a PostgreSQL database. */
export const postgresBackend = (url: string, { readOnly, signal }: OpenOptions): Backend => {
  const name = historyName(url)
  return {
    open: async () => {
      const dialect = new PostgresDialect({ pool: poolOf(url, signal) })
      const db = new Kysely<Tables>({ dialect }).withSchema(postgresSchema)
      try {
        const version = await versionOf(db, name)
        if (version === 0 && readOnly === true) throw noHistoryAt(name)
        // The queries of readers work with all versions.
        if (version < migrations.length && readOnly !== true)
          await db.transaction().execute((inner) => migrate(inner, name))
        return db
      } catch (error) {
        await db.destroy()
        throw error
      }
    },
    serialize,
    isGone: (cause) => cause instanceof pg.DatabaseError && cause.code === undefinedTable,
    errorOf: (cause) => new PreflightError('RP1242', `${name}: ${messageOf(cause)}`, { target: name }),
  }
}

/** The server ends the transaction of a process that hangs, so that it does not keep the others waiting. */
const serialize: Backend['serialize'] = async (transaction, key) => {
  await sql`select set_config('idle_in_transaction_session_timeout', '10s', true),
    pg_advisory_xact_lock(hashtextextended(${`${postgresSchema} ${key}`}, 0))`.execute(transaction)
}

const migrate = async (transaction: Queries, name: string): Promise<void> => {
  await serialize(transaction, 'migration')
  // Another process may have migrated the database in the meantime.
  const version = await versionOf(transaction, name)
  // Even with `if not exists`, creating a schema needs a privilege that its owner may lack.
  const create = (await hasSchema(transaction)) ? [] : [`create schema ${postgresSchema}`]
  const statements = [
    ...create,
    `set local search_path = ${postgresSchema}`,
    ...migrations.slice(version),
    `update history_version set version = ${migrations.length}`,
  ]
  for (const statement of statements) await sql.raw(statement).execute(transaction)
}

/** A database is ours if it is empty, or if an administrator has created our schema in it. */
const versionOf = async (db: Queries, name: string): Promise<number> => {
  const { rows: tables } = await sql<{ name: string; isInSchema: boolean }>`
    select tablename as name, schemaname = ${postgresSchema} as "isInSchema" from pg_tables
    where schemaname not in ('pg_catalog', 'information_schema')`.execute(db)
  const inSchema = tables.filter(({ isInSchema }) => isInSchema)
  const schema = { version: 0, newest: migrations.length, foreignTables: null }
  if (inSchema.some((table) => table.name === 'history_version')) {
    const { rows } = await sql<{ version: number }>`
      select version from ${sql.id(postgresSchema, 'history_version')}`.execute(db)
    return checkedVersion(name, { ...schema, version: rows[0]?.version ?? 0 })
  }
  const foreign = ((await hasSchema(db)) ? inSchema : tables).map((table) => table.name)
  return checkedVersion(name, { ...schema, foreignTables: foreign.length === 0 ? null : foreign })
}

const hasSchema = async (db: Queries): Promise<boolean> =>
  (await sql`select from pg_namespace where nspname = ${postgresSchema}`.execute(db)).rows.length > 0

const maxConnections = 4
const maxWaitMs = 30_000

const poolOf = (url: string, signal: AbortSignal | undefined): PostgresPool => {
  const types = new pg.TypeOverrides()
  // Times and positions are far below 2^53.
  types.setTypeParser(pg.types.builtins.INT8, Number)
  // Waiting for a busy connection may take longer than connecting.
  const pool = new pg.Pool({
    ...postgresConnection(url, signal),
    types,
    max: maxConnections,
    connectionTimeoutMillis: maxWaitMs,
  })
  // Without listeners, a lost connection would end the process. The next query reports it.
  pool.on('error', () => undefined).on('connect', (client) => client.on('error', () => undefined))
  return { options: {}, connect: async () => clientOf(await pool.connect()), end: () => pool.end() }
}

/** A connection is not used again after a timeout, because its query may still run. Closing it also ends its transaction. */
const clientOf = (client: pg.PoolClient): PostgresPoolClient => {
  let failure: Error | undefined
  const query = async (text: string, values: readonly unknown[]) => {
    if (failure !== undefined) throw failure
    try {
      return await client.query(text, values.map(storable))
    } catch (error) {
      if (error instanceof Error && !(error instanceof pg.DatabaseError && error.severity === 'ERROR'))
        failure = error
      throw error
    }
  }
  // kysely also declares cursors, which are not used.
  return { query: query as unknown as PostgresPoolClient['query'], release: () => client.release(failure) }
}

/** PostgreSQL refuses text with a null character, and names of nodes can contain anything. */
const storable = (value: unknown): unknown =>
  typeof value === 'string' ? value.replaceAll('\0', '\uFFFD') : value
