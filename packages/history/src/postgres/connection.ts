/** Everything that this program creates in PostgreSQL is in this schema. */
export const postgresSchema = 'restate_preflight'

/** The settings of `pg` for all connections. A server that has vanished sends no error, so each wait has a limit. */
export const postgresConnection = (url: string) =>
  ({
    connectionString: withVerification(url),
    application_name: 'restate-preflight',
    connectionTimeoutMillis: 5_000,
    query_timeout: 15_000,
    keepAlive: true,
  }) as const

/** `pg` verifies the certificate in these modes too, but then prints a long warning about its next version, which will not. */
const withVerification = (url: string): string =>
  /[?&]uselibpqcompat=true\b/.test(url)
    ? url
    : url.replace(/(?<=[?&]sslmode=)(?:prefer|require|verify-ca)(?=&|$)/, 'verify-full')
