import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { type Postgres, startPostgres } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll } from 'vitest'
import { migrations as ofPostgres } from '../src/postgres/migrations.ts'
import { migrations as ofSqlite } from '../src/sqlite/migrations.ts'

/** A kind of database for the tests of a suite. */
export interface TestBackend {
  /** The location of an empty database. */
  newLocation(): Promise<string>
  /** Runs SQL like another program. */
  execute(location: string, sql: string): Promise<void>
  /** The name of one of our tables in SQL. */
  table(name: string): string
  /** Bytes in SQL. */
  bytes(hex: string): string
  /** The statement that marks a history as written by a much newer version. */
  readonly newerVersion: string
  /** The statements that create an empty history of release 0.2.0. */
  readonly schemaOfRelease: string
}

export const useSqlite = (): TestBackend => {
  let folder: string
  let files = 0
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'history-'))
  })
  afterAll(() => rmSync(folder, { recursive: true }))
  return {
    newLocation: async () => join(folder, `${files++}.db`),
    execute: async (file, sql) => {
      using database = new DatabaseSync(file)
      database.exec(sql)
    },
    table: (name) => name,
    bytes: (hex) => `x'${hex}'`,
    newerVersion: 'pragma user_version = 99',
    schemaOfRelease: `${ofSqlite.slice(0, 4).join('')} pragma user_version = 4`,
  }
}

export const usePostgres = (): TestBackend & { server(): Postgres } => {
  let server: Postgres
  beforeAll(async () => {
    server = await startPostgres()
    return () => server[Symbol.asyncDispose]()
  }, 120_000)
  return {
    server: () => server,
    newLocation: () => server.createDatabase(),
    execute: async (url, sql) => void (await server.query(url, sql)),
    table: (name) => `restate_preflight.${name}`,
    bytes: (hex) => `'\\x${hex}'`,
    newerVersion: 'update restate_preflight.history_version set version = 99',
    schemaOfRelease: `create schema restate_preflight; set search_path = restate_preflight; ${ofPostgres.slice(0, 2).join('')} update history_version set version = 2`,
  }
}
