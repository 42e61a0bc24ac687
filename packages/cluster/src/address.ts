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
  const { scheme, rest } = splitScheme(text, trimmed)
  const authority = rest.replace(/\/$/, '')
  if (authority.includes('@')) {
    const kept = authority.slice(authority.lastIndexOf('@') + 1)
    throw malformed(text, 'user names are not supported', `${scheme}://${kept}`)
  }
  const extra = /[/?#]/.exec(authority)
  if (extra !== null) {
    const kept = authority.slice(0, extra.index)
    throw malformed(
      text,
      `unexpected "${authority.slice(extra.index)}" after host and port`,
      `${scheme}://${kept}`,
    )
  }
  const { host, port } = splitPort(text, scheme, authority)
  const name = host.toLowerCase()
  return { scheme, host: name, port, url: `${scheme}://${name.includes(':') ? `[${name}]` : name}:${port}` }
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

const splitScheme = (text: string, trimmed: string): { scheme: 'http' | 'https'; rest: string } => {
  const match = /^([a-z][a-z0-9+.-]*):\/\/(.*)$/is.exec(trimmed)
  if (match === null) {
    if (/^(dns|ipv4|ipv6):/i.test(trimmed) && !/^\w+:\d+$/.test(trimmed)) {
      throw malformed(
        text,
        `"${trimmed.slice(0, trimmed.indexOf(':'))}" is not http or https`,
        suggestionOf(''),
      )
    }
    return { scheme: 'http', rest: trimmed }
  }
  const scheme = match[1]?.toLowerCase()
  const rest = match[2] ?? ''
  if (scheme === 'http' || scheme === 'https') return { scheme, rest }
  throw malformed(text, `"${match[1]}" is not http or https`, suggestionOf(rest))
}

const suggestionOf = (rest: string): string => {
  const host = /^[a-z0-9._-]+(:\d{1,5})?/i.exec(rest)?.[0]
  return host === undefined ? `http://HOST:${defaultPort}` : `http://${host}`
}

const splitPort = (text: string, scheme: string, authority: string): { host: string; port: number } => {
  const bracketed = /^\[([^\]]*)\](?::(.*))?$/.exec(authority)
  if (bracketed !== null) {
    const host = bracketed[1] ?? ''
    if (!/^[0-9a-f:.]+$/i.test(host) || !host.includes(':')) {
      throw malformed(text, `"${host}" is not an IPv6 address`, `${scheme}://[::1]:${defaultPort}`)
    }
    return { host, port: portOf(text, scheme, `[${host}]`, bracketed[2]) }
  }
  if ((authority.match(/:/g) ?? []).length > 1) {
    throw malformed(
      text,
      'IPv6 addresses must be in brackets',
      `${scheme}://[${authority.replace(/[[\]]/g, '')}]:${defaultPort}`,
    )
  }
  const [host = '', port] = authority.split(':')
  if (host === '')
    throw malformed(text, 'the host is missing', `${scheme}://localhost${port ? `:${port}` : ''}`)
  if (!/^[a-z0-9]([a-z0-9._-]*[a-z0-9])?\.?$/i.test(host)) {
    const nearest = host.replace(/[^a-z0-9._-]/gi, '').replace(/^[._-]+|[._-]+$/g, '')
    throw malformed(
      text,
      `"${host}" is not a host name`,
      `${scheme}://${nearest || 'HOST'}:${port ?? defaultPort}`,
    )
  }
  return { host, port: portOf(text, scheme, host, port) }
}

const portOf = (text: string, scheme: string, host: string, port: string | undefined): number => {
  if (port === undefined) return defaultPort
  const number = /^\d{1,5}$/.test(port) ? Number(port) : Number.NaN
  if (number >= 1 && number <= 65_535) return number
  throw malformed(text, `"${port}" is not a port from 1 to 65535`, `${scheme}://${host}:${defaultPort}`)
}

const malformed = (text: string, wrong: string, suggestion: string): PreflightError =>
  new PreflightError('RP1001', `invalid address "${withoutCredentials(text)}": ${wrong}`, {
    target: withoutCredentials(text),
    fix: `Use an address such as ${suggestion}.`,
  })
