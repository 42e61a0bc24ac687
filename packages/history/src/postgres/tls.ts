import { existsSync, readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { checkServerIdentity, type ConnectionOptions, getCACertificates } from 'node:tls'
import { fileProblem } from '@restate-preflight/core/host'
import type { PostgresParameters } from './url.ts'

/**
 * The ways to connect to a host that `sslmode` allows, in order. False is without TLS.
 * @throws Error if the mode is invalid, or a file cannot be read.
 */
export const encryptionsFor = (
  host: string,
  parameters: PostgresParameters,
): readonly (ConnectionOptions | false)[] => {
  const isSystem = parameters['sslrootcert'] === 'system'
  const mode = parameters['sslmode'] ?? (isSystem ? 'verify-full' : 'prefer')
  const order = orders.get(mode)
  if (order === undefined) throw new Error(`sslmode must be one of ${[...orders.keys()].join(', ')}`)
  if (isSystem && mode !== 'verify-full') throw new Error('sslrootcert=system needs sslmode=verify-full')
  if (host.startsWith('/')) return [false]
  return order.map((isEncrypted) => isEncrypted && tlsOf(host, mode, parameters))
}

/** `no-verify` is from `pg`. */
const orders: ReadonlyMap<string, readonly boolean[]> = new Map([
  ['disable', [false]],
  ['allow', [false, true]],
  ['prefer', [true, false]],
  ['require', [true]],
  ['no-verify', [true]],
  ['verify-ca', [true]],
  ['verify-full', [true]],
])

const tlsOf = (host: string, mode: string, parameters: PostgresParameters): ConnectionOptions => {
  const file = (name: string, standard: string) => pemOf(name, parameters[name], standard)
  const own = parameters['sslrootcert'] === 'system' ? undefined : file('sslrootcert', 'root.crt')
  const isVerified = mode.startsWith('verify-') || (own !== undefined && mode !== 'no-verify')
  // A public CA signs certificates for any owner, so with these the name always counts.
  const isNameVerified = mode === 'verify-full' || own === undefined
  return {
    servername: isIP(host) === 0 ? host : undefined,
    rejectUnauthorized: isVerified,
    ca: own ?? (isVerified ? [...getCACertificates('default'), ...getCACertificates('system')] : undefined),
    checkServerIdentity: (_, certificate) =>
      isNameVerified ? checkServerIdentity(host, certificate) : undefined,
    crl: file('sslcrl', 'root.crl'),
    cert: file('sslcert', 'postgresql.crt'),
    key: file('sslkey', 'postgresql.key'),
    passphrase: parameters['sslpassword'],
  }
}

/** Read for each connection, so that renewed files are used. */
const pemOf = (parameter: string, given: string | undefined, standard: string): Buffer | undefined => {
  const path = given ?? join(homedir(), '.postgresql', standard)
  if (given === undefined && !existsSync(path)) return undefined
  try {
    return readFileSync(path)
  } catch (cause) {
    throw new Error(`${parameter} ${path}: ${fileProblem(cause)}`, { cause })
  }
}
