import { isIPv6 } from 'node:net'
import { PreflightError } from '@restate-preflight/core'
import { withoutCredentials } from '@restate-preflight/core/host'

/** The address of a node's fabric port. Two addresses are the same if their `url` is equal. */
export interface Address {
  /** Normalized: `http://127.0.0.1:5122`, without a trailing slash, with the host in lowercase; `unix:/PATH` for a socket. */
  readonly url: string
  readonly scheme: 'http' | 'https'
  /** Without brackets, also for IPv6. */
  readonly host: string
  readonly port: number
  /** The path of a Unix socket on this machine, which is used instead of host and port. */
  readonly socketPath?: string
  /** The IP address to connect to, after the name was resolved. Several nodes can share a name. */
  readonly ip?: string | undefined
  /** The host in the node's certificate, if the node is reached by another host, for example through a port-forward. */
  readonly certifiedHost?: string
}

/** The default fabric port (`crates/types/src/config/common.rs`). */
const defaultPort = 5122

/**
 * Parses `[http|https://]HOST[:PORT]` or `unix:/PATH`. The default scheme is http, the default port 5122. IPv6 addresses need
 * brackets.
 * @throws PreflightError RP1001 with the reason and a suggestion.
 */
export const parseAddress = (text: string): Address => {
  const trimmed = text.trim()
  if (trimmed === '') throw malformed(text, 'the address is empty', `http://localhost:${defaultPort}`)
  const [, path] = /^unix:(.*)$/is.exec(trimmed) ?? []
  // `unix` can also be a host name.
  if (path !== undefined && !/^\d+$/.test(path)) return socketAt(text, path)
  const [first = '', ...others] = trimmed.split(/\s+/)
  if (others.length > 0 && /:\d+\/?$/.test(first))
    throw malformed(text, 'unexpected text after host and port', withoutCredentials(first))
  const parts = splitAddress(trimmed)
  const fault = findFault(parts)
  if (fault !== null) throw malformed(text, ...fault)
  const scheme = parts.scheme === 'https' ? 'https' : 'http'
  const host = parts.host.toLowerCase()
  const port = Number(parts.port ?? defaultPort)
  return { scheme, host: removeBrackets(host), port, url: `${scheme}://${host}:${port}` }
}

const socketAt = (text: string, path: string): Address => {
  // Each process would resolve a relative path differently.
  if (!path.startsWith('/')) throw malformed(text, 'the path of the socket is not absolute', 'unix:/PATH')
  const socketPath = path.replace(/^\/+/, '/')
  return { scheme: 'http', host: 'localhost', port: defaultPort, socketPath, url: `unix:${socketPath}` }
}

/**
 * Parses addresses from flags or an environment variable. Each text can be a comma-separated list. Duplicates are removed, the order
 * is kept.
 * @throws PreflightError RP1001, see parseAddress.
 */
export const parseAddresses = (texts: string | readonly string[]): readonly Address[] => {
  const parts = (typeof texts === 'string' ? [texts] : texts).flatMap((text) => text.split(','))
  const addresses = parts.map(parseAddress)
  return [...new Map(addresses.map((address) => [address.url, address])).values()]
}

/** Where this machine reaches a node, by the `url` of the address that the node advertises. */
export type AddressMap = ReadonlyMap<string, Address>

/**
 * Parses pairs of an advertised address and the address that this machine can reach, both as for `parseAddress`.
 * @throws PreflightError RP1001, see parseAddress.
 */
export const parseAddressMap = (pairs: { readonly [advertised: string]: string }): AddressMap =>
  new Map(
    Object.entries(pairs).map(([advertised, reachable]) => {
      const { url, host } = parseAddress(advertised)
      return [url, { ...parseAddress(reachable), certifiedHost: host }]
    }),
  )

interface Parts {
  readonly scheme: string
  readonly user: string | undefined
  /** With the brackets of an IPv6 address. */
  readonly host: string
  readonly port: string | undefined
  /** A path, a query or a fragment. */
  readonly rest: string
}

/** `URL` does not fit: it drops the ports 80 and 443, and does not say what is wrong with a text. */
const splitAddress = (text: string): Parts => {
  // gRPC has the schemes dns, ipv4 and ipv6, without slashes.
  const [prefix = '', scheme = 'http'] =
    /^([a-z][a-z0-9+.-]*):\/\//i.exec(text) ?? /^(dns|ipv4|ipv6):(?!\d+$).*/is.exec(text) ?? []
  const [, user, authority = '', rest = ''] =
    /^(.*@)?([^/?#]*)(.*?)\/?$/s.exec(text.slice(prefix.length)) ?? []
  const [, host = authority, port] = /^(\[.*\]|[^:]*):([^:]*)$/s.exec(authority) ?? []
  return { scheme: scheme.toLowerCase(), user, host, port, rest }
}

/** What is wrong, and an address that may have been meant; null for a valid address. */
const findFault = ({ scheme, user, host, port, rest }: Parts): readonly [string, string] | null => {
  const withPort = (name: string): string => (port === undefined ? name : `${name}:${port}`)
  if (scheme !== 'http' && scheme !== 'https') {
    const isUsable = isHostName(host) && (port === undefined || isPort(port))
    return [`"${scheme}" is not http or https`, `http://${isUsable ? withPort(host) : `HOST:${defaultPort}`}`]
  }
  if (user !== undefined) return ['user names are not supported', `${scheme}://${withPort(host)}`]
  if (rest !== '') return [`unexpected "${rest}" after host and port`, `${scheme}://${withPort(host)}`]
  if (host === '') return ['the host is missing', `${scheme}://${withPort('localhost')}`]
  const bare = removeBrackets(host)
  if (host === `[${bare}]`) {
    if (!isIPv6(bare)) return [`"${bare}" is not an IPv6 address`, `${scheme}://[::1]:${defaultPort}`]
  } else if (host.includes(':')) {
    return ['IPv6 addresses must be in brackets', `${scheme}://[${bare}]:${defaultPort}`]
  } else if (!isHostName(host)) {
    const nearest = host.replace(/[^a-z0-9._-]/gi, '').replace(/^[._-]+|[._-]+$/g, '')
    return [`"${host}" is not a host name`, `${scheme}://${nearest || 'HOST'}:${port ?? defaultPort}`]
  }
  if (port === undefined || isPort(port)) return null
  return [`"${port}" is not a port from 1 to 65535`, `${scheme}://${host}:${defaultPort}`]
}

const isHostName = (text: string): boolean => /^[a-z0-9]([a-z0-9._-]*[a-z0-9])?\.?$/i.test(text)

const isPort = (text: string): boolean =>
  /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535

const removeBrackets = (host: string): string => host.replaceAll(/[[\]]/g, '')

const malformed = (text: string, wrong: string, suggestion: string): PreflightError =>
  new PreflightError('RP1001', `invalid address "${withoutCredentials(text)}": ${wrong}`, {
    target: withoutCredentials(text),
    fix: `Use an address such as ${suggestion}.`,
  })
