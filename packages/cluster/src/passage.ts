import type { ErrorRecord } from '@restate-preflight/core'
import { errorKind, type Gateway, type Passage } from '@restate-preflight/core/host'
import type { Address } from './address.ts'
import { dialable } from './registered-address.ts'

/** How a gateway reaches a port of a node: a passage, why there is none, or undefined to connect directly. */
export type Way = Passage<AbortSignal> | ErrorRecord | undefined

/** Opens the way to one port. */
export type OpenWay = (signal: AbortSignal) => Promise<Way>

/** Whether the gateway could not open the way. */
export const isBlocked = (way: Way): way is ErrorRecord => way !== undefined && 'code' in way

/** The address at which this machine connects. TLS still expects the advertised host. */
export const entranceOf = (
  { host, port }: Passage<AbortSignal>,
  { scheme, host: certifiedHost }: Address,
): Address => ({
  url: `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}`,
  scheme,
  host,
  port,
  certifiedHost,
})

/** Replaces the error of a connection that closed or stayed silent, if the gateway knows its cause. */
export const explained = async (
  error: ErrorRecord,
  passage: Passage<AbortSignal> | undefined,
  signal: AbortSignal,
): Promise<ErrorRecord> => {
  const kind = errorKind(error)
  if (passage === undefined || kind === undefined || kind === 'error-reply') return error
  const cause = await passage.causeOfFailure(signal)
  return cause === undefined ? error : { ...cause, target: error.target }
}

/** The addresses that a gateway starts with. Without any node, its own address stands for the cluster. */
export const foundBy = async (
  gateway: Gateway<AbortSignal>,
  given: readonly Address[],
  signal: AbortSignal,
): Promise<readonly Address[]> => {
  const urls = await gateway.find(
    given.map(({ url }) => url),
    signal,
  )
  const addresses = urls.map((url): Address => dialable(url) ?? { url, scheme: 'http', host: '', port: 0 })
  return [...new Map(addresses.map((address) => [address.url, address])).values()]
}
