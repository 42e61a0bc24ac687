import { isLoopback } from '@restate-preflight/config'
import type { MiddlewareHandler } from 'hono'
import { basicAuth } from 'hono/basic-auth'
import { timingSafeEqual } from 'hono/utils/buffer'

/**
 * Restricts requests. Browsers cannot send a bearer token, so they send it as the password of any user. Without a token, only requests
 * to a loopback name are answered: otherwise, any website could read the results through a DNS name that points to this machine.
 */
export const restrictAccess = (token: string | null, hasClientCertificates: boolean): MiddlewareHandler => {
  if (token !== null) return requireToken(token)
  return async (context, next) => {
    const { hostname } = new URL(context.req.url)
    const hostWithoutBrackets = hostname.replace(/^\[(.*)\]$/u, '$1')
    if (hasClientCertificates || isLoopback(hostWithoutBrackets)) return next()
    return context.text('Without a token, use the address 127.0.0.1 or localhost.\n', 403)
  }
}

/** Hono's `bearerAuth` refuses tokens with punctuation, which password generators produce. */
const requireToken = (token: string): MiddlewareHandler => {
  const basic = basicAuth({
    realm: 'restate-preflight',
    verifyUser: (_, password) => timingSafeEqual(password, token),
  })
  return async (context, next) => {
    const [, given] = /^Bearer +(.+)$/i.exec(context.req.header('authorization') ?? '') ?? []
    if (given === undefined) return basic(context, next)
    // A header arrives as one character per byte, and clients send other characters than ASCII as UTF-8 or as Latin-1.
    const decodings = [given, Buffer.from(given, 'latin1').toString()]
    const matches = await Promise.all(decodings.map((decoded) => timingSafeEqual(decoded, token)))
    return matches.includes(true) ? next() : basic(context, next)
  }
}
