import { PreflightError } from '@restate-preflight/core'
import { messageOf } from '@restate-preflight/core/host'
import { Kysely, PostgresDialect, sql } from 'kysely'
import pg from 'pg'
import { historyName } from '../location.ts'
import { type Backend, beginTransaction, type Queries, type Tables } from '../store/database.ts'
import { checkedVersion, noHistoryAt, type OpenOptions } from '../store/schema-version.ts'
import { postgresSchema } from './connection.ts'
import { migrations } from './migrations.ts'
import { createPool } from './pool.ts'

const undefinedTable = '42P01'
const insufficientPrivilege = '42501'

/** A history in a PostgreSQL database. */
export const postgresBackend = (url: string, { readOnly, signal }: OpenOptions): Backend => {
  const name = historyName(url)
  return {
    open: async () => {
      const dialect = new PostgresDialect({ pool: createPool(url, signal) })
      const db = new Kysely<Tables>({ dialect }).withSchema(postgresSchema)
      try {
        const version = await versionOf(db, name)
        if (version === 0 && readOnly === true) throw noHistoryAt(name)
        // The queries of readers work with all versions.
        if (version < migrations.length && readOnly !== true) await migrateOrExplain(db, name)
        return db
      } catch (error) {
        await db.destroy()
        throw error
      }
    },
    serialize,
    afterWrite: async () => undefined,
    isGone: (cause) => cause instanceof pg.DatabaseError && cause.code === undefinedTable,
    errorOf: (cause) => new PreflightError('RP1242', `${name}: ${messageOf(cause)}`, { target: name }),
  }
}

/** The server ends the transaction of a process that hangs, so that it does not keep the others waiting. */
const serialize: Backend['serialize'] = async (transaction, key) => {
  await sql`select set_config('idle_in_transaction_session_timeout', '10s', true),
    pg_advisory_xact_lock(hashtextextended(${`${postgresSchema} ${key}`}, 0))`.execute(transaction)
}

/** Writing to the tables is not enough to change them. */
const migrateOrExplain = async (db: Queries, name: string): Promise<void> => {
  try {
    await beginTransaction(db).execute((inner) => migrate(inner, name))
  } catch (error) {
    if (!(error instanceof pg.DatabaseError && error.code === insufficientPrivilege)) throw error
    const { rows } = await sql<{ owner: string }>`
      select tableowner as owner from pg_tables
      where schemaname = ${postgresSchema} and not pg_has_role(tableowner, 'usage')`.execute(db)
    const owner = rows[0]?.owner
    if (owner === undefined) throw error
    throw new PreflightError(
      'RP1242',
      `${name} was written by an earlier release, and only its owner, the role "${owner}", can migrate it.`,
      {
        target: name,
        fix: `Record one run as "${owner}", with that role in the URL of the history. All other roles keep their privileges.`,
      },
    )
  }
}

/** Gives new tables the privileges that other roles have on the runs. */
const copyPrivileges = `
  do $$ declare statement text; begin
    for statement in
      select format('grant %s on %s to %s', given.privilege_type, added.oid::regclass,
        case given.grantee when 0 then 'public' else given.grantee::regrole::text end)
      from pg_class as runs, aclexplode(runs.relacl) as given, pg_class as added
      where runs.oid = 'run'::regclass and added.relnamespace = runs.relnamespace and added.relkind = 'r' and added.relacl is null
    loop execute statement; end loop;
  end $$`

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
    copyPrivileges,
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
