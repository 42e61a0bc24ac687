import { resolve } from 'node:path'
import { unescape } from 'node:querystring'
import { PreflightError } from '@restate-preflight/core'
import {
  fileProblem,
  hasUnencodedPassword,
  unencodedPasswordText,
  withoutCredentials,
} from '@restate-preflight/core/host'
import type { AdminEndpoint } from '../options.ts'
import { readText } from '../read-text.ts'

const defaultPort = 9070

/**
 * Normalizes the URL of an Admin API: no trailing slash, and `http://` and port 9070 for a host alone. A path is kept, for proxies,
 * unless it is a page of Restate's web UI. Credentials are taken out of the URL. `unix:PATH` names a socket.
 * @throws PreflightError RP1045
 */
export const parseAdminUrl = (text: string): Pick<AdminEndpoint, 'url' | 'basicAuth' | 'socketPath'> => {
  const trimmed = text.trim()
  // `unix` can also be the name of a host.
  const [, path] = /^unix:(?!\d+(?:\/|$))(.*)$/is.exec(trimmed) ?? []
  if (path === '') throw invalid(text, 'the path of the socket is missing')
  if (path !== undefined) return { url: `unix:${resolve(path)}`, socketPath: resolve(path) }
  const hasScheme = /^[a-z][a-z0-9+.-]*:\/\//i.test(trimmed)
  const complete = hasScheme ? trimmed : `http://${trimmed}`
  if (hasUnencodedPassword(complete)) throw invalid(text, unencodedPasswordText)
  const url = URL.parse(complete)
  if (url === null) throw invalid(text, 'it is not a URL')
  if (url.protocol !== 'http:' && url.protocol !== 'https:')
    throw invalid(text, 'it must start with http:// or https://')
  if (!hasScheme && !/^[^/]*:\d+(?:\/|$)/.test(trimmed)) url.port = String(defaultPort)
  const isWebUi = url.port === String(defaultPort) && /^\/ui(?:\/|$)/.test(url.pathname)
  if (!isWebUi && (url.search !== '' || url.hash !== '')) throw invalid(text, 'it has a query or a fragment')
  const plain = `${url.origin}${isWebUi ? '' : url.pathname.replace(/\/+$/, '')}`
  if (url.username === '' && url.password === '') return { url: plain }
  return {
    url: plain,
    basicAuth: Buffer.from(unescape(`${url.username}:${url.password}`)).toString('base64'),
  }
}

const invalid = (text: string, reason: string): PreflightError => {
  // A query can contain credentials too.
  const shown = withoutCredentials(text).replace(/[?#].*/s, '')
  return new PreflightError('RP1045', `Invalid admin URL "${shown}": ${reason}.`, { target: shown })
}

/** Servers commonly accept no larger headers. */
const maxTokenBytes = 16 << 10

/**
 * The token as it is sent. `origin` names where the text is from, for errors.
 * @throws PreflightError RP1046
 */
export const parseToken = (text: string, origin: string): string => {
  const token = text.trim().replace(/^bearer\s+/i, '')
  if (token.length > maxTokenBytes) throw tooLong(origin)
  if (/^[!-~]+$/.test(token)) return token
  const problem = token === '' ? 'is empty' : 'contains white space or characters that are not ASCII'
  throw new PreflightError('RP1046', `The token in ${origin} ${problem}.`, { target: origin })
}

/**
 * Reads a token from a file.
 * @throws PreflightError RP1046
 */
export const readTokenFile = async (file: string): Promise<string> => {
  const text = await readText(file, maxTokenBytes).catch((cause: unknown) => {
    throw new PreflightError('RP1046', `Cannot read the token file ${file}: ${fileProblem(cause)}`, {
      target: file,
      cause,
    })
  })
  if (text === null) throw tooLong(file)
  return parseToken(text, file)
}

const tooLong = (origin: string): PreflightError =>
  new PreflightError('RP1046', `The token in ${origin} exceeds the limit of 16 KiB.`, { target: origin })
