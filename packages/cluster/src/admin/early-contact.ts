import type { AdminApi } from '@restate-preflight/core/model'
import type { Contact } from '../collect/contact.ts'
import { dialable } from '../registered-address.ts'
import { withPort } from '../listener-address.ts'
import { type AdminEndpoint, closedAfterMs, type ClusterOptions } from '../options.ts'
import { type AdminClient, openAdminClient } from './admin-client.ts'
import { once } from './once.ts'
import { readAdminApi } from './read-services.ts'

/** A client, and its first request. */
interface Attempt {
  readonly client: AdminClient
  readonly answer: () => Promise<AdminApi>
}

/** Contacts the Admin API while the other nodes are still read, which saves two round trips. */
export interface EarlyContact extends Disposable {
  /** The configured endpoint, whose token and certificates are read only once. */
  readonly admin: ClusterOptions['admin']
  readonly begin: (admin: Contact) => void
  /** The attempt that has begun, if it is for this endpoint. From now on, the signal ends it. */
  readonly take: (endpoint: AdminEndpoint, signal: AbortSignal) => Promise<Attempt | undefined>
}

export const createAttempt = async (endpoint: AdminEndpoint, signal: AbortSignal): Promise<Attempt> => {
  const client = await openAdminClient(endpoint)
  return { client, answer: once(() => readAdminApi(client, signal)) }
}

export const createEarlyContact = (options: ClusterOptions): EarlyContact => {
  const ending = new AbortController()
  const configured = options.admin && once(options.admin)
  let begun: Promise<Attempt | undefined> | undefined
  // A failure is only reported if the Admin API is then read.
  const contact = async (admin: Contact): Promise<Attempt | undefined> => {
    const endpoint = (await configured?.()) ?? endpointOf(admin, options)
    const attempt = endpoint && (await createAttempt(endpoint, ending.signal))
    attempt?.answer().catch(() => undefined)
    return attempt
  }
  return {
    admin: configured,
    begin: (admin) => void (begun ??= contact(admin).catch(() => undefined)),
    take: async ({ url }, signal) => {
      const attempt = await begun
      if (attempt?.client.url !== url || signal.aborted) return undefined
      signal.addEventListener('abort', () => ending.abort(signal.reason), { signal: ending.signal })
      return attempt
    },
    [Symbol.dispose]: () => {
      ending.abort()
      void begun?.then((attempt) => attempt?.client[Symbol.dispose]())
    },
  }
}

/** The timeouts for the Admin API of a node, whose port may be closed to this machine. */
export const timeoutsForNode = (
  options: ClusterOptions,
): Pick<AdminEndpoint, 'connectTimeoutMs' | 'timeoutMs'> => ({
  connectTimeoutMs: Math.min(options.connectTimeoutMs ?? Infinity, closedAfterMs(options)),
  timeoutMs: options.rpcTimeoutMs,
})

/** Unless the node was reached directly at its advertised address, the other ports of its host can belong to anything. */
const endpointOf = (
  { session: { address, ip }, replies: { ident } }: Contact,
  options: ClusterOptions,
): AdminEndpoint | undefined => {
  if (ident?.ok !== true || ip === undefined || (options.addressMap?.size ?? 0) > 0) return undefined
  const { advertisedAddresses, listeners } = ident.value
  const port = listeners?.admin?.port ?? null
  if (port === null || !advertisedAddresses.some((own) => dialable(own)?.url === address.url))
    return undefined
  return { url: withPort(address, port).url, ...timeoutsForNode(options) }
}
