import { existsSync } from 'node:fs'
import { homedir, userInfo } from 'node:os'
import { join } from 'node:path'
import { messageOf } from '@restate-preflight/core/host'
import pg from 'pg'
import { connectAsRequired } from './login-methods.ts'
import { passwordIn } from './password-file.ts'
import { encryptionsFor } from './tls.ts'
import type { PostgresParameters } from './url.ts'

/**
 * Connects to the first host that accepts the login and suits `target_session_attrs`.
 * @throws Error with the reason for each host.
 */
export const connectToPostgres = async (
  parameters: PostgresParameters,
  common: pg.ClientConfig,
): Promise<pg.Client> => {
  if (parameters['service'] !== undefined) throw new Error('the parameter service is not supported')
  const passes = sessions.get(parameters['target_session_attrs'] ?? 'any')
  if (passes === undefined)
    throw new Error(`target_session_attrs must be one of ${[...sessions.keys()].join(', ')}`)
  const servers = serversOf(parameters)
  const reasons = new Map<Server, string>()
  for (const session of passes) {
    for (const server of servers) {
      try {
        return await suitable(await logIn(server, parameters, common), session)
      } catch (error) {
        reasons.set(server, reasonOf(error))
      }
    }
  }
  const named = [...reasons].map(([{ host, port }, reason]) => `${host}:${port}: ${reason}`)
  throw new Error((reasons.size === 1 ? [...reasons.values()] : named).join('; '))
}

interface Server {
  /** The name for certificates and passwords, or the folder of a Unix socket. */
  readonly host: string
  /** Where to connect instead. */
  readonly address: string | undefined
  readonly port: number
}

/** A condition in SQL, and what to report if it does not hold. Null accepts any server. */
type StoreContext = readonly [condition: string, otherwise: string] | null

const standby: StoreContext = ['pg_is_in_recovery()', 'the server is not a standby']
const sessions = new Map<string, readonly StoreContext[]>([
  ['any', [null]],
  ['read-write', [[`current_setting('transaction_read_only') = 'off'`, 'the session is read-only']]],
  ['read-only', [[`current_setting('transaction_read_only') = 'on'`, 'the session is not read-only']]],
  ['primary', [['not pg_is_in_recovery()', 'the server is a standby']]],
  ['standby', [standby]],
  ['prefer-standby', [standby, null]],
])

const socketFolder = '/var/run/postgresql'

const serversOf = ({ host = '', hostaddr = '', port = '' }: PostgresParameters): readonly Server[] => {
  const addresses = hostaddr.split(',')
  const hosts = host === '' ? addresses : host.split(',')
  const ports = port.split(',').map((text) => (text === '' ? 5432 : Number(text)))
  // The text is not shown, because it can be a part of a password.
  if (!ports.every((number) => Number.isInteger(number) && number >= 1 && number <= 65_535))
    throw new Error('a port must be a number from 1 to 65535')
  if (ports.length !== 1 && ports.length !== hosts.length)
    throw new Error(`there are ${ports.length} ports for ${hosts.length} hosts`)
  return hosts.flatMap((name, index) => {
    const number = ports[index] ?? ports[0] ?? 0
    const local = existsSync(`${socketFolder}/.s.PGSQL.${number}`) ? [socketFolder] : []
    const names = name === '' ? [...local, 'localhost'] : [name]
    return names.map((each) => ({ host: each, address: addresses[index] || undefined, port: number }))
  })
}

const logIn = async (
  server: Server,
  parameters: PostgresParameters,
  common: pg.ClientConfig,
): Promise<pg.Client> => {
  const reasons = new Set<string>()
  const encryptions = encryptionsFor(server.host, parameters)
  for (const ssl of encryptions) {
    const client = new pg.Client({ ...common, ...loginOf(server, parameters), ssl })
    // Without a listener, a lost connection would end the process. The next query reports it.
    client.on('error', () => undefined)
    try {
      await connectAsRequired(client, parameters)
      return client
    } catch (error) {
      client.connection.stream.destroy()
      const reason = reasonOf(error)
      if (encryptions.length === 1 || !reason.includes('does not support SSL')) reasons.add(reason)
      if (/^(?:connect |getaddrinfo |timeout expired)/.test(reason)) break
    }
  }
  throw new Error([...reasons].join('; '))
}

const loginOf = ({ host, address, port }: Server, parameters: PostgresParameters): pg.ClientConfig => {
  const { user = userInfo().username, dbname = user, password, passfile } = parameters
  const wanted = [host === socketFolder ? 'localhost' : host, String(port), dbname, user] as const
  return {
    ...Object.fromEntries(Object.entries(parameters).filter(([name]) => knownToPg.has(name))),
    host: address ?? host,
    port,
    user,
    database: dbname,
    password: password ?? (() => passwordIn(passfile ?? join(homedir(), '.pgpass'), wanted)),
    enableChannelBinding: parameters['channel_binding'] === 'require',
  }
}

const knownToPg: ReadonlySet<string> = new Set([
  'application_name',
  'options',
  'sslnegotiation',
  'statement_timeout',
  'lock_timeout',
  'idle_in_transaction_session_timeout',
])

const suitable = async (client: pg.Client, session: StoreContext): Promise<pg.Client> => {
  if (session === null) return client
  const [condition, otherwise] = session
  try {
    if ((await client.query(`select where ${condition}`)).rowCount === 1) return client
    throw new Error(otherwise)
  } catch (error) {
    await client.end()
    throw error
  }
}

/** If a name has several addresses, there is an error for each of them. */
const reasonOf = (error: unknown): string =>
  error instanceof AggregateError ? reasonOf(error.errors[0]) : messageOf(error)
