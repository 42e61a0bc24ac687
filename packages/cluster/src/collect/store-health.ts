import { facts } from '@restate-preflight/core'
import type { StoreHealth } from '@restate-preflight/core/model'
import type { SnapshotMembers } from './members.ts'
import { needsWriteCounts } from './write-counts.ts'
import { request } from '../http/request.ts'
import { readBodyStart } from '../probes/ingress-client.ts'
import type { Collection } from './collection.ts'
import { readSettings } from './settings.ts'

/** Asks etcd for its health, if the nodes can read from it. A full etcd still answers their reads. Never rejects. */
export const readStoreHealth = async (
  collection: Collection,
  membership: SnapshotMembers,
  hasMovedOut: boolean,
): Promise<StoreHealth> => {
  const { plan, singleAddress, signal, sleep } = collection.context
  const isWanted =
    plan.wants(facts.storeHealth) && !singleAddress && needsWriteCounts(membership, hasMovedOut)
  const read = isWanted && membership.stored?.reply.ok === true ? await readSettings(collection) : undefined
  const settings = read?.reply.ok === true && membership.own.includes(read.via) ? read.reply.value.etcd : []
  const nodes = membership.members.flatMap(({ registered }) => registered?.address ?? [])
  const answers = await Promise.all(
    healthUrls(settings, nodes).map(async (url) => {
      const first = url === null ? 'unknown' : await askHealth(url, collection)
      if (url === null || first !== 'unhealthy') return first
      await sleep(electionMs, signal)
      return askHealth(url, collection)
    }),
  )
  const count = (wanted: keyof StoreHealth) => answers.filter((answer) => answer === wanted).length
  return { healthy: count('healthy'), unhealthy: count('unhealthy'), unknown: count('unknown') }
}

/** etcd is also unhealthy while it elects a leader. */
const electionMs = 2_000
const maxMembers = 9

/** A URL for each address in these JSON lists. Null for a loopback address of nodes on other machines, which means another server here. */
export const healthUrls = (
  settings: readonly string[],
  nodes: readonly string[],
): readonly (URL | null)[] => {
  const addresses = new Set(
    settings.flatMap((list) => [...list.matchAll(/"([^"]+)"/g)].map(([, one = '']) => one)),
  )
  const areNodesHere = nodes.every((address) => isLoopback(URL.parse(address)))
  return [...addresses].slice(0, maxMembers).map((address) => {
    const url = URL.parse(address.includes('://') ? address : `http://${address}`)
    const isUsable = url !== null && /^https?:$/.test(url.protocol) && (areNodesHere || !isLoopback(url))
    return isUsable ? new URL('/health', url.origin) : null
  })
}

const isLoopback = (url: URL | null): boolean =>
  /^(?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\])$/.test(url?.hostname ?? '')

/** Sends no token and no client certificate. Only the body counts, because a proxy can also answer with status 503. */
export const askHealth = async (
  { protocol, hostname, port, pathname: path }: URL,
  { call: { signal, meter } }: Pick<Collection, 'call'>,
): Promise<keyof StoreHealth> => {
  const result = await request(
    { protocol, host: hostname.replaceAll(/^\[|\]$/g, ''), port, path, agent: false },
    { timeoutMs: 3_000, connect: { timeoutMs: 1_000, includesTls: true }, signal },
    readBodyStart,
  )
  if (!result.ok) return 'unknown'
  meter.sent('local-read')
  meter.received(result.value.length)
  const health = /"health"\s*:\s*"(true|false)"/.exec(result.value)?.[1]
  return health === undefined ? 'unknown' : health === 'true' ? 'healthy' : 'unhealthy'
}
