import { unescape } from 'node:querystring'

/** Parameters by their names in libpq. `host`, `hostaddr` and `port` are lists with commas. */
export type PostgresParameters = Readonly<Partial<Record<string, string>>>

/**
 * The parameters of a `postgres://` URL, completed from `PG*` variables, as `psql` reads them. The parser of `pg` knows only one host, and
 * gives the TLS modes other meanings.
 */
export const parametersOf = (url: string, env: NodeJS.ProcessEnv): PostgresParameters => {
  const [, login = '', hosts = '', dbname = '', query = ''] = parts.exec(url.trim()) ?? []
  const [user = '', ...password] = login.split(':')
  const servers = hosts.split(',').map((server) => /^(?:\[(.*)\]|([^:]*))(?::(.*))?$/s.exec(server) ?? [])
  const inUrl = {
    user,
    password: password.join(':'),
    host: servers.map(([, ipv6, name]) => ipv6 ?? name).join(),
    port: servers.map(([, , , port]) => port).join(),
    dbname,
  }
  const inQuery = query.split('&').map((pair) => {
    const [name = '', ...value] = pair.split('=')
    return [name, value.join('=')] as const
  })
  const fromEnv = Object.entries(variables).map(([name, variable]) => [name, env[variable] ?? ''] as const)
  const given = [...Object.entries(inUrl), ...inQuery].map(([name, value]) => parameterOf(name, value))
  return Object.fromEntries([...fromEnv, ...given].filter(([, value]) => value !== ''))
}

/** A password can contain `?`, `#` and `@`, and a parameter can contain `@`. */
const parts = /^[^/]*\/\/(?:((?:(?!\?\w+=)[^/])*)@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/s

/** `ssl` is from `pg`. Unlike in the query of a web address, `+` is not a space, but `options` would be invalid with it. */
const parameterOf = (name: string, value: string): readonly [string, string] =>
  name === 'ssl'
    ? ['sslmode', modesOfSsl[value] ?? value]
    : [name, unescape(name === 'options' ? value.replaceAll('+', ' ') : value)]

const modesOfSsl: PostgresParameters = { true: 'require', 1: 'require', false: 'disable', 0: 'disable' }

const variables = {
  host: 'PGHOST',
  hostaddr: 'PGHOSTADDR',
  port: 'PGPORT',
  dbname: 'PGDATABASE',
  user: 'PGUSER',
  password: 'PGPASSWORD',
  passfile: 'PGPASSFILE',
  options: 'PGOPTIONS',
  application_name: 'PGAPPNAME',
  connect_timeout: 'PGCONNECT_TIMEOUT',
  target_session_attrs: 'PGTARGETSESSIONATTRS',
  channel_binding: 'PGCHANNELBINDING',
  require_auth: 'PGREQUIREAUTH',
  sslmode: 'PGSSLMODE',
  sslnegotiation: 'PGSSLNEGOTIATION',
  sslrootcert: 'PGSSLROOTCERT',
  sslcert: 'PGSSLCERT',
  sslkey: 'PGSSLKEY',
  sslcrl: 'PGSSLCRL',
} as const
