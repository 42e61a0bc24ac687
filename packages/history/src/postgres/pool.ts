import type { PostgresPool, PostgresPoolClient } from 'kysely'
import pg from 'pg'
import { postgresConnection } from './connection.ts'

const maxConnections = 4
const maxWaitMs = 30_000
const readOnlyTransaction = '25006'

/** The connections to a database. */
export const createPool = (url: string, signal: AbortSignal | undefined): PostgresPool => {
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
  // During a failover, sessions can reach the standby, and stay read-only. If one has, the others of that time may have too.
  let trusted = new WeakSet<pg.PoolClient>()
  const distrustAll = (): void => void (trusted = new WeakSet())
  // Without listeners, a lost connection would end the process. The next query reports it.
  pool.on('error', () => undefined)
  pool.on('connect', (client) => trusted.add(client.on('error', () => undefined)))
  const connect = async (): Promise<PostgresPoolClient> => {
    for (;;) {
      const client = await pool.connect()
      if (trusted.has(client)) return wrapClient(client, distrustAll)
      client.release(true)
    }
  }
  return { options: {}, connect, end: () => pool.end() }
}

/** A connection is not used again after a timeout, because its query may still run. Closing it also ends its transaction. */
const wrapClient = (client: pg.PoolClient, onReadOnly: () => void): PostgresPoolClient => {
  let failure: Error | undefined
  const query = async (text: string, values: readonly unknown[]) => {
    if (failure !== undefined) throw failure
    try {
      return await client.query(text, values.map(storable))
    } catch (error) {
      if (error instanceof pg.DatabaseError && error.code === readOnlyTransaction) onReadOnly()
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
