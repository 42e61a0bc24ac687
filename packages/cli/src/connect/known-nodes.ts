import type { Settings } from '@restate-preflight/config'
import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import type { SnapshotSource } from '@restate-preflight/engine'
import type { RecordedCluster } from '@restate-preflight/history'
import type { OpenSource } from './disposable-source.ts'

interface KnownNodesInput {
  readonly settings: Settings
  /** The recorded cluster that a snapshot belongs to. */
  readonly recordedOf: (snapshot: Snapshot) => Promise<RecordedCluster | undefined>
  /** Opens the cluster with other settings. */
  readonly open: (settings: Settings) => Promise<OpenSource>
}

/**
 * If the given addresses do not lead to a cluster, reads it through a node that an earlier run has seen. Addresses are reused, so the node must
 * still have the recorded fingerprint.
 */
export const throughKnownNodes = (
  given: SnapshotSource,
  { settings, recordedOf, open }: KnownNodesInput,
): OpenSource => {
  let widened: OpenSource | undefined
  // The history finds a cluster without a name by its first address.
  let { addresses } = settings
  return {
    live: given.live,
    collect: async (request) => {
      let snapshot = await (widened ?? given).collect(request)
      if (!given.live || settings.singleAddress || showsCluster(snapshot)) return snapshot
      const { addresses: known = [], fingerprint = null } = (await recordedOf(snapshot)) ?? {}
      const tried = new Set(snapshot.addresses)
      // A node can stop between its verification and the read.
      do {
        const others = known.filter((address) => !tried.has(address))
        const address = await firstMember(others, fingerprint, settings, request.signal)
        if (address === null) break
        tried.add(address)
        addresses = [...addresses, address]
        await widened?.[Symbol.asyncDispose]()
        widened = await open({ ...settings, addresses })
        snapshot = await widened.collect(request)
      } while (!showsCluster(snapshot))
      return snapshot
    },
    [Symbol.asyncDispose]: async () => widened?.[Symbol.asyncDispose](),
  }
}

const showsCluster = (snapshot: Snapshot): boolean =>
  valueOf(snapshot, facts.nodesConfiguration) !== undefined

/** The first of the addresses at which a node of the cluster answers; null if there is none. */
const firstMember = async (
  addresses: readonly string[],
  fingerprint: string | null,
  settings: Settings,
  signal: AbortSignal,
): Promise<string | null> => {
  if (fingerprint === null || settings.addresses.length === 0 || signal.aborted) return null
  const { connect } = await import('./connection.ts')
  const done = new AbortController()
  const verified = async (address: string) => {
    await using cluster = await connect({ ...settings, addresses: [address], singleAddress: true })
    const needs = new Set([facts.nodesConfiguration.id])
    const snapshot = await cluster.collect({
      needs,
      withoutEpochs: true,
      signal: AbortSignal.any([signal, done.signal]),
    })
    if (valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint === fingerprint) return address
    throw new Error(`${address} is not a node of the cluster`)
  }
  try {
    return await Promise.any(addresses.map(verified))
  } catch {
    return null
  } finally {
    done.abort()
  }
}
