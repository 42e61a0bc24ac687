import type { Address } from '../address.ts'
import type { ClusterOptions } from '../options.ts'
import type { TlsMaterial } from '../tls.ts'
import { createLimiter } from './limiter.ts'
import { openSession, type Session } from './session.ts'

/** One session for each address, opened by its first request. */
export interface Sessions {
  readonly of: (address: Address) => Session
  /** Called before another round of calls, so that failed connections are tried again. */
  readonly renew: () => void
  readonly close: () => void
}

export const openSessions = (options: ClusterOptions, now: () => Date): Sessions => {
  const sessions = new Map<string, Session>()
  const global = createLimiter(options.concurrency ?? 64)
  const { tls: files = {} } = options
  const tls = typeof files === 'function' ? latest(files) : async () => files
  return {
    of: (address) => {
      const present = sessions.get(address.url)
      if (present !== undefined) return present
      const mapped = options.addressMap?.get(address.url)
      const gateway = mapped === undefined ? options.gateway : undefined
      const opened = openSession(address, {
        reachedAt: mapped,
        openWay: gateway && ((signal) => gateway.open(address.url, undefined, signal)),
        tls,
        connectTimeoutMs: options.connectTimeoutMs ?? 3000,
        rpcTimeoutMs: options.rpcTimeoutMs ?? 13_000,
        connectsEarly: options.connectsEarly,
        global,
        now,
      })
      sessions.set(address.url, opened)
      return opened
    },
    renew: () => {
      for (const one of sessions.values()) one.renew()
    },
    close: () => {
      for (const one of sessions.values()) one.close()
      sessions.clear()
    },
  }
}

/** The last files that could be read: while they are replaced, certificate and key may not match or be missing. */
const latest = (read: () => Promise<TlsMaterial>): (() => Promise<TlsMaterial>) => {
  let last: TlsMaterial = {}
  return async () => (last = await read().catch(() => last))
}
