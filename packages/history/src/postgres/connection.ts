/** Everything that this program creates in PostgreSQL is in this schema. */
export const postgresSchema = 'restate_preflight'

/** The settings of `pg` for all connections. A server that has vanished sends no error, so each wait has a limit. */
export const postgresConnection = (url: string) =>
  ({
    connectionString: url,
    application_name: 'restate-preflight',
    connectionTimeoutMillis: 5_000,
    query_timeout: 15_000,
    keepAlive: true,
  }) as const
