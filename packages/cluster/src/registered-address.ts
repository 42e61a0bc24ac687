import type { RegisteredNode } from '@restate-preflight/core/model'
import { parseAddress, type Address } from './address.ts'

/** The advertised address of a node; null if it cannot be used from here (a relative path of a Unix socket). */
export const dialableAddressOf = ({ address }: RegisteredNode): Address | null => dialable(address)

/**
 * An address from a node, as Restate reads it; null if it cannot be used from here. With a scheme but no port, Restate connects to the
 * port of the scheme, not to the default fabric port.
 */
export const dialable = (address: string): Address | null => {
  const [, scheme, host] = /^(https?):\/\/([^/:]+|\[[^\]]+\])\/?$/i.exec(address) ?? []
  try {
    return parseAddress(
      host === undefined ? address : `${scheme}://${host}:${scheme?.toLowerCase() === 'https' ? 443 : 80}`,
    )
  } catch {
    return null
  }
}
