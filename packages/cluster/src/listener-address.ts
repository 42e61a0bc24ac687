import { facts, nodeKey, valueOf, type Snapshot } from '@restate-preflight/core'
import { parseAddress, type Address, type AddressMap } from './address.ts'
import { dialableAddressOf, dialable } from './registered-address.ts'
import type { ClusterOptions } from './options.ts'
import type { Way } from './passage.ts'

/**
 * Where this machine reaches the ingress or the Admin API of a node: the host of its fabric address, with the port that the server is bound
 * to. Null if there is no such address. If the fabric port is forwarded, the other ports of that host can belong to anything, so only an
 * entry in the map counts.
 */
export const listenerAddress = (
  snapshot: Snapshot,
  key: string,
  server: 'ingress' | 'admin',
  addressMap: AddressMap = new Map(),
): Address | null => {
  const listener = valueOf(snapshot, facts.ident, key)?.listeners?.[server]
  const used = dialable(snapshot.nodes.find((node) => node.key === key)?.address ?? '')
  if (listener === undefined || used === null) return null
  const { port, socketPath } = listener
  if (used.socketPath !== undefined) return socketPath === null ? null : parseAddress(`unix:${socketPath}`)
  if (port === null) return null
  const registered = valueOf(snapshot, facts.nodesConfiguration)?.nodes.find(({ id }) => nodeKey(id) === key)
  const advertised = (registered && dialableAddressOf(registered)) ?? used
  const mapped = addressMap.get(withPort(advertised, port).url) ?? addressMap.get(withPort(used, port).url)
  if (mapped !== undefined) return mapped
  // A given address can belong to a load balancer, so the advertised one is preferred if the node answers there.
  const isAdvertisedOpen = valueOf(snapshot, facts.advertised, key)?.nodeId?.id === registered?.id
  const fabric = isAdvertisedOpen ? advertised : used
  const reached = addressMap.get(fabric.url) ?? fabric
  return reached.socketPath === undefined && reached.port === advertised.port ? withPort(reached, port) : null
}

/** An ingress or Admin API, and the way to it if it is behind a gateway. */
export interface ListenerRoute {
  readonly address: Address
  readonly way: Way
}

/** As `listenerAddress`, and opens the way through the gateway, unless the address is mapped. */
export const openListener = async (
  snapshot: Snapshot,
  key: string,
  server: 'ingress' | 'admin',
  { addressMap = new Map(), gateway }: Pick<ClusterOptions, 'addressMap' | 'gateway'>,
  signal: AbortSignal,
): Promise<ListenerRoute | null> => {
  const address = listenerAddress(snapshot, key, server, addressMap)
  if (address === null) return null
  const isDirect = address.socketPath !== undefined || [...addressMap.values()].includes(address)
  const fabric = snapshot.nodes.find((node) => node.key === key)?.address ?? ''
  return { address, way: isDirect ? undefined : await gateway?.open(fabric, address.port, signal) }
}

/** These servers have no TLS, even if the fabric port has. */
export const withPort = ({ host }: Address, port: number): Address =>
  parseAddress(`http://${host.includes(':') ? `[${host}]` : host}:${port}`)
