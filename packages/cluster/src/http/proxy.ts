import { BlockList, isIP } from 'node:net'
import { PreflightError } from '@restate-preflight/core'
import { hasUnencodedPassword, unencodedPasswordText } from '@restate-preflight/core/host'
import type { Proxies } from '../options.ts'

/**
 * Parses the value of `--proxy`: a URL, or `env` for the usual variables. Like Restate's CLI, it selects the variable by the scheme of
 * `target`, and ignores its value if `NO_PROXY` has the target.
 * @throws PreflightError RP1007
 */
export const parseProxy = (text: string, target?: string): Proxies => {
  if (text.trim() !== 'env') {
    const url = proxyUrl(text, '--proxy')
    return { httpProxy: url, httpsProxy: url, noProxy: '' }
  }
  const noProxy = variable('NO_PROXY')
  const proxyFor = (url: string): string => {
    const name = variableFor(url)
    return name === undefined || isExempt(url, noProxy) ? '' : proxyUrl(variable(name), name)
  }
  return { httpProxy: proxyFor(target ?? 'http:'), httpsProxy: proxyFor(target ?? 'https:'), noProxy }
}

/** The URL of the proxy for `url`; empty if there is none. */
export const selectProxy = (url: string, { httpProxy, httpsProxy }: Proxies): string =>
  url.startsWith('https:') ? httpsProxy : httpProxy

/** What to add to the error of a connection: whether it went through a proxy, and if not, why. `proxies` is null without `--proxy`. */
export const proxyAdvice = (url: string, proxies: Proxies | null): string => {
  const name = url.startsWith('unix:') ? undefined : variableFor(url)
  if (proxies === null) return name === undefined ? '' : `; ${name} is set, but only used with --proxy env`
  if (selectProxy(url, proxies) !== '') return ', with --proxy'
  return `; no proxy was used, because ${name === undefined ? `${ownVariable(url)} is not set` : 'NO_PROXY has this host'}`
}

const variable = (name: string): string => (process.env[name.toLowerCase()] || process.env[name] || '').trim()

const ownVariable = (url: string): string => (url.startsWith('https:') ? 'HTTPS_PROXY' : 'HTTP_PROXY')

const variableFor = (url: string): string | undefined =>
  [ownVariable(url), 'ALL_PROXY'].find((name) => variable(name) !== '')

/** An entry of `NO_PROXY` is `*`, a host or a domain with an optional port, or a range such as `10.0.0.0/8`. */
const isExempt = (url: string, noProxy: string): boolean => {
  const { hostname = '', port } = URL.parse(url) ?? {}
  const host = hostname.replaceAll(/[[\]]|\.$/g, '')
  const names = [host, hostname, `${hostname}:${port || (url.startsWith('https:') ? 443 : 80)}`]
  const matches = (entry: string): boolean =>
    names.some((name) =>
      /^\*(?:[.:]|$)/.test(entry)
        ? name.endsWith(entry.slice(1))
        : `.${name}`.endsWith(entry.replace(/^\.?/, '.')),
    )
  return (noProxy.toLowerCase().match(/[^\s,]*[^\s,.]/g) ?? []).some(matches) || isInRange(host, noProxy)
}

const isInRange = (host: string, noProxy: string): boolean => {
  if (isIP(host) === 0) return false
  const [family, maxBits] = isIP(host) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const)
  const ranges = new BlockList()
  for (const [, network = '', bits] of noProxy.matchAll(/([^\s,/]+)\/(\d+)/g))
    if (isIP(network) === isIP(host) && Number(bits) <= maxBits)
      ranges.addSubnet(network, Number(bits), family)
  return ranges.check(host, family)
}

/** The error does not repeat the text, because it can contain a password. */
const proxyUrl = (text: string, origin: string): string => {
  const complete = text.includes('://') ? text.trim() : `http://${text.trim()}`
  const invalid = (reason: string) => new PreflightError('RP1007', `Invalid proxy in ${origin}: ${reason}.`)
  if (hasUnencodedPassword(complete)) throw invalid(unencodedPasswordText)
  const url = URL.parse(complete)
  if (url === null || !/^https?:$/.test(url.protocol) || `${url.pathname}${url.search}${url.hash}` !== '/')
    throw invalid('use a URL such as http://proxy:3128')
  return url.href.replaceAll(/%(?![\da-f]{2})/gi, '%25')
}
