import { PreflightError } from '@restate-preflight/core'
import { hasUnencodedPassword, unencodedPasswordText } from '@restate-preflight/core/host'

/** The proxies for `http` and `https` URLs, and the hosts that need none. Each can be empty. The URLs can contain credentials. */
export interface Proxies {
  readonly httpProxy: string
  readonly httpsProxy: string
  readonly noProxy: string
}

/**
 * Parses the value of `--proxy`: a URL, or `env` for the usual variables.
 * @throws PreflightError RP1007
 */
export const parseProxy = (text: string): Proxies => {
  if (text.trim() !== 'env') {
    const url = proxyUrl(text, '--proxy')
    return { httpProxy: url, httpsProxy: url, noProxy: '' }
  }
  const urlIn = (name: string): string => variable(name) && proxyUrl(variable(name), name)
  return { httpProxy: urlIn('HTTP_PROXY'), httpsProxy: urlIn('HTTPS_PROXY'), noProxy: variable('NO_PROXY') }
}

/** What to add to the error of a direct connection, if `--proxy env` might have helped. */
export const proxyAdvice = (url: string): string => {
  const names = url.startsWith('https:') ? ['HTTPS_PROXY', 'HTTP_PROXY'] : ['HTTP_PROXY']
  const name = url.startsWith('unix:') ? undefined : names.find((one) => variable(one) !== '')
  return name === undefined ? '' : `; ${name} is set, but only used with --proxy env`
}

const variable = (name: string): string => (process.env[name.toLowerCase()] || process.env[name] || '').trim()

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
