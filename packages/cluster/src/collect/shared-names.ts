/**
 * A DNS name can stand for all nodes, like a headless service in Kubernetes. Before a cluster is provisioned, no node lists the others, so
 * only DNS shows them.
 * @packageDocumentation
 */

import { lookup } from 'node:dns/promises'
import { isIP, isIPv6 } from 'node:net'
import { type Address, parseAddress } from '../address.ts'
import type { Collected } from './collected.ts'
import type { CollectContext } from './collection.ts'
import { sleep } from './signals.ts'

/** The addresses for a collection that reads each node behind the names once; null if this collection has done so. */
export const addressesBehindNames = async (
  { addresses: given, contacts }: Collected,
  signal: AbortSignal,
): Promise<Required<Pick<CollectContext, 'addresses' | 'sharedNames'>> | null> => {
  const resolved = await Promise.all(
    contacts
      .filter(({ replies }) => replies.ident?.ok === true)
      .map(async ({ session }) => ({
        name: session.address,
        ips: await resolve(session.address, session.ip, signal),
      })),
  )
  const addresses = new Map(given.map((address) => [address.url, address]))
  const sharedNames = new Set<string>()
  const seen = new Set<string>()
  for (const { name, ips } of resolved.toSorted((a, b) => a.ips.length - b.ips.length)) {
    const unseen = ips.filter(({ url }) => !seen.has(url))
    for (const { url } of ips) seen.add(url)
    if (ips.length === 1 && unseen.length === 1) continue
    sharedNames.add(name.url)
    for (const address of [name, ...unseen]) addresses.set(address.url, address)
  }
  return sharedNames.size === 0 ? null : { addresses: [...addresses.values()], sharedNames }
}

const lookupMs = 3_000

/** Only IP addresses of the family that has answered, because one node can have an address of each. */
const resolve = async (
  address: Address,
  answeringIp: string | undefined,
  signal: AbortSignal,
): Promise<readonly Address[]> => {
  const { scheme, host, port } = address
  if (answeringIp === undefined || isIP(host) !== 0) return [address]
  const done = new AbortController()
  const records = await Promise.race([
    lookup(host, { all: true, family: isIP(answeringIp) }).catch(() => []),
    sleep(lookupMs, AbortSignal.any([signal, done.signal])).then(() => []),
  ])
  done.abort()
  return [...new Set([answeringIp, ...records.map((record) => record.address)])].sort().map((ip) => ({
    ...parseAddress(`${scheme}://${isIPv6(ip) ? `[${ip}]` : ip}:${port}`),
    certifiedHost: host,
  }))
}
