import { setMaxListeners } from 'node:events'
import { errorRecord, facts, type ErrorRecord, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  errorCodes,
  factOf,
  isWithoutNodes,
  lifecycleOf,
  snapshotFormat,
  snapshotSchemaVersion,
  withFacts,
} from '@restate-preflight/core/host'
import { createEarlyContact } from './admin/early-contact.ts'
import { forgive, rest } from './admin/query-budget.ts'
import { adminFactsFor, servicesReader } from './admin/with-services.ts'
import { assemble } from './assemble/assemble.ts'
import { collect } from './collect/collect.ts'
import type { CollectContext } from './collect/collection.ts'
import { withIngressCounts } from './collect/ingress-counts.ts'
import { planFor } from './collect/plan.ts'
import { addressesBehindNames } from './collect/shared-names.ts'
import { sleep } from './collect/signals.ts'
import { readerOf, type MetadataReader } from './metadata/metadata-reader.ts'
import { withAdviceForNewerServer } from './newer-server.ts'
import type { ClusterOptions, CollectOptions } from './options.ts'
import { foundBy } from './passage.ts'
import { createProber } from './probes/probes.ts'
import { openSessions } from './transport/sessions.ts'

/** Connections to a cluster, which stay open between collections. When they are closed, running collections end with the data that they have. */
export interface Cluster extends AsyncDisposable {
  /** Reads the cluster. Never rejects because of the cluster: facts that cannot be read are unavailable. */
  collect(options?: CollectOptions): Promise<Snapshot>
  /** Finds the nodes through which single metadata keys can be read. Never rejects because of the cluster. */
  discover(options: DiscoverOptions): Promise<MetadataReader>
}

/** How to find nodes to read from. */
export interface DiscoverOptions {
  /** Ask only the given addresses. This is enough to read a value through any node, and other nodes cannot delay it. */
  readonly nearest?: boolean
  /** Aborts the search for nodes, and all reads that follow. */
  readonly signal: AbortSignal
}

/** Opens a cluster. Connections are opened by the first `collect` or `discover`. */
export const openCluster = (options: ClusterOptions): Cluster => {
  const now = options.now ?? (() => new Date())
  const sessions = openSessions(options, now)
  const withProbes = createProber(options, now)
  let lastRead = { adminUrl: '', hasCounted: false }
  const withServices = servicesReader(options, now)
  const closing = new AbortController()
  let running = 0
  let failures: ReadonlyMap<string, ErrorRecord> = new Map()

  const { addresses, gateway } = options
  const read = async (
    asked: Pick<CollectContext, 'plan' | 'signal' | 'singleAddress' | 'skipped' | 'largeValues'> &
      Partial<CollectContext>,
  ) =>
    collect({
      addresses: gateway === undefined ? addresses : await foundBy(gateway, addresses, asked.signal),
      now,
      sleep: options.sleep ?? sleep,
      session: sessions.of,
      ...asked,
    })

  const readAllNodes = async (asked: Parameters<typeof read>[0]) => {
    const collected = await read(asked)
    const snapshot = assemble(collected)
    const isUnlisted =
      !asked.singleAddress &&
      valueOf(snapshot, facts.nodesConfiguration) === undefined &&
      lifecycleOf(snapshot).state === 'unprovisioned'
    const behindNames = isUnlisted ? await addressesBehindNames(collected, asked.signal) : null
    if (behindNames === null) return { collected, snapshot }
    const again = await read({ ...asked, ...behindNames })
    const complete = withFacts(assemble(again), {}, { ...collected.cost, endedAt: collected.endedAt })
    // A proxy may only answer to its name.
    return complete.nodes.length === 0 ? { collected, snapshot } : { collected: again, snapshot: complete }
  }

  const collectWithoutNodes = async (asked: CollectOptions, signal: AbortSignal): Promise<Snapshot> => {
    const snapshot = await withServices(withoutNodes(now()), asked, signal)
    const hasIngress = options.ingress?.url !== undefined && isWithoutNodes(snapshot)
    return hasIngress && planFor(asked.needs).wants(facts.probes) ? withProbes(snapshot, signal) : snapshot
  }

  const collectOnce = async (asked: CollectOptions = {}): Promise<Snapshot> => {
    const { needs, skip, withoutEpochs, signal = closing.signal } = asked
    const ending = AbortSignal.any([closing.signal, signal])
    // Each call adds a listener, which is not a leak.
    setMaxListeners(0, ending)
    if (addresses.length === 0 && gateway === undefined) return collectWithoutNodes(asked, ending)
    // The rest comes first, so that all facts of the snapshot are from one time. After a query has failed, the nodes may show why.
    if (lastRead.hasCounted && adminFactsFor(options, asked, true).length > 0)
      await rest(lastRead.adminUrl, ending)
    running += 1
    // Other running collections still need their connections.
    if (running === 1) sessions.renew()
    try {
      const plan = planFor(needs, withoutEpochs)
      using early = createEarlyContact(options)
      const { collected, snapshot } = await readAllNodes({
        // Later reads often poll a cluster that is not ready for queries.
        onAdmin: keys.size === 0 && adminFactsFor(options, asked, true).length > 0 ? early.begin : undefined,
        singleAddress: options.singleAddress ?? false,
        plan,
        largeValues: asked.largeValues,
        signal: ending,
        skipped: (key) =>
          skip?.has(key) === true || skip?.has(keyOfAddress(key)) === true
            ? (failures.get(key) ?? unknownSilence(key))
            : undefined,
      })
      remember(snapshot)
      const probing = plan.wants(facts.probes)
        ? withProbes(snapshot, ending).then((probed) => withIngressCounts(probed, collected.ingressCounts))
        : undefined
      const complete = await withServices(snapshot, asked, ending, probing, early)
      const api = factOf(complete, facts.adminApi)
      if (api.status === 'collected')
        lastRead = {
          adminUrl: api.value.address,
          hasCounted: valueOf(complete, facts.invocations) !== undefined,
        }
      else if (api.error.code === errorCodes.servicesNotExamined) forgive(lastRead.adminUrl)
      return (await gateway?.describe(complete)) ?? complete
    } finally {
      running -= 1
    }
  }

  let keys: ReadonlyMap<string, string> = new Map()
  const keyOfAddress = (url: string): string => keys.get(url) ?? url
  const remember = (snapshot: Snapshot) => {
    keys = new Map([...keys, ...snapshot.nodes.map(({ address, key }) => [address, key] as const)])
    failures = new Map([
      ...failures,
      ...snapshot.nodes.flatMap(({ key, address }) => {
        const ident = factOf(snapshot, facts.ident, key)
        return ident.status === 'collected'
          ? []
          : [[key, ident.error] as const, [address, ident.error] as const]
      }),
    ])
  }

  return {
    collect: async (asked) => withAdviceForNewerServer(await collectOnce(asked)),
    discover: async ({ nearest = false, signal }) => {
      // Each call adds a listener, which is not a leak.
      setMaxListeners(0, signal)
      sessions.renew()
      const singleAddress = nearest || (options.singleAddress ?? false)
      const collected = await read({ singleAddress, plan: discoveryPlan, signal, skipped: () => undefined })
      return readerOf(collected, { signal, now })
    },
    [Symbol.asyncDispose]: async () => {
      closing.abort()
      sessions.close()
      await gateway?.[Symbol.asyncDispose]()
    },
  }
}

/**
 * Identifies the nodes without the store, because a store without a quorum would cause a delay. Their caches contain the fingerprint of their
 * cluster, because another cluster may use an address now.
 */
const discoveryPlan = {
  ...planFor(new Set([facts.metadataServer.id, facts.cachedNodesConfiguration.id])),
  storeKeys: [],
}

const withoutNodes = (now: Date): Snapshot => ({
  format: snapshotFormat,
  schemaVersion: snapshotSchemaVersion,
  takenAt: now.toISOString(),
  endedAt: now.toISOString(),
  addresses: [],
  nodes: [],
  facts: {},
  cost: { rpcs: 0, bytesReceived: 0, durationMs: 0, effects: [] },
})

const unknownSilence = (key: string): ErrorRecord =>
  errorRecord('RP6004', { target: key, message: 'the node was skipped because it did not answer before' })
