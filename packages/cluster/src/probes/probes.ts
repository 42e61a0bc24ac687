import {
  errorRecord,
  facts,
  leadersOf,
  nodeKey,
  nodeNames,
  valueOf,
  valuesOf,
  type ErrorRecord,
  type Fact,
  type Snapshot,
} from '@restate-preflight/core'
import { ingressNodes } from '@restate-preflight/core/helpers'
import {
  errorCodes,
  factOf,
  isWithoutNodes,
  lifecycleOf,
  ofCluster,
  stoppedPartitions,
  withFacts,
} from '@restate-preflight/core/host'
import type { CallProbes, IngressProbes, ProbedPartition } from '@restate-preflight/core/model'
import { unavailable } from '../transport/fact-of-reply.ts'
import { openListener } from '../listener-address.ts'
import { closedAfterMs, type ClusterOptions } from '../options.ts'
import { isBlocked, type Way } from '../passage.ts'
import { currentTls } from '../tls.ts'
import { createMeter, type Meter } from '../transport/meter.ts'
import { endOfRun } from '../transport/session.ts'
import { openIngressClient, type IngressEndpoint } from './ingress-client.ts'
import { planProbes } from './plan-probes.ts'
import {
  greet,
  notReached,
  probeThrough,
  listProxyRefusals,
  type Ingress,
  type Results,
  withoutResults,
} from './probe-ingress.ts'

/** Adds `facts.probes` to a snapshot, which shows the ingresses and the leaders. Never rejects. */
export type Prober = (snapshot: Snapshot, signal: AbortSignal) => Promise<Snapshot>

/** The Admin API does not show the partition table, but every cluster has this partition. */
const firstPartition = { id: 0, start: '0' }
const answerMs = 3_000
/** How long an address that has wasted time is not tried again, so that it delays a run only once. */
const avoidMs = 60_000
const wastedMs = 500

export const createProber = (options: ClusterOptions, now: () => Date): Prober => {
  const avoided = new Map<string, { readonly untilMs: number; readonly results: Results }>()
  const greetOnce = async (ingress: Ingress): Promise<Results | null> => {
    const known = avoided.get(ingress.address.url)
    const startedMs = performance.now()
    if (known !== undefined && startedMs < known.untilMs) return known.results
    const results = await greet(ingress)
    if (results?.error?.code === errorCodes.ingressNotReachable && performance.now() - startedMs > wastedMs)
      avoided.set(ingress.address.url, { untilMs: startedMs + avoidMs, results })
    return results
  }

  const read = async (snapshot: Snapshot, meter: Meter, signal: AbortSignal): Promise<Fact<CallProbes>> => {
    const askedAt = now().toISOString()
    const refuse = (error: ErrorRecord) => unavailable(error, askedAt, now().toISOString())
    if (options.ingress?.probes === false)
      return refuse(errorRecord('RP2404', { message: 'probes are switched off' }))
    const table = factOf(snapshot, facts.partitionTable)
    if (table.status === 'unavailable' && !isWithoutNodes(snapshot)) return table
    const { timeoutMs } = options.ingress ?? {}
    const limits = {
      connectMs: timeoutMs ?? closedAfterMs(options),
      answerMs: timeoutMs ?? Math.min(answerMs, options.rpcTimeoutMs ?? answerMs),
      signal,
    }
    using clients = new DisposableStack()
    const greeted = await Promise.all(
      (await endpointsOf(snapshot, options, signal)).map(
        async ({ node, endpoint, way }): Promise<Greeted> => {
          if (endpoint === null)
            return { node, ingress: null, results: withoutResults(withoutAddress(node, snapshot)) }
          if (isBlocked(way))
            return { node, ingress: null, results: withoutResults(notReached(way, endpoint.address)) }
          // If the files cannot be read now, the connection fails unless it works without them.
          const tls =
            endpoint.address.scheme === 'https' ? await currentTls(options.tls).catch(() => ({})) : {}
          const client = clients.use(openIngressClient({ ...endpoint, passage: way, tls }, limits))
          const ingress = {
            client,
            address: endpoint.address,
            passage: way,
            isConfigured: node === null,
            confirmMs: options.ingress?.confirmMs,
            responses: [],
            meter,
            signal,
          }
          const greetedMs = performance.now()
          const results = await greetOnce(ingress)
          return { node, ingress: { ...ingress, greetingMs: performance.now() - greetedMs }, results }
        },
      ),
    )
    const partitions = table.status === 'collected' ? table.value.partitions : [firstPartition]
    const keys = new Map(partitions.map(({ id, start }) => [id, BigInt(start)]))
    const value = await probeAll(greeted, partitionsToTry(snapshot, keys), keys)
    if (signal.aborted) return refuse(endOfRun(signal))
    return { status: 'collected', value, node: null, readAt: now().toISOString() }
  }

  return async (snapshot, signal) => {
    const startedMs = performance.now()
    const meter = createMeter()
    const fact = await read(snapshot, meter, signal)
    return withFacts(snapshot, ofCluster(facts.probes, fact), {
      ...meter.cost(performance.now() - startedMs),
      endedAt: now().toISOString(),
    })
  }
}

interface Greeted {
  readonly node: string | null
  readonly ingress: Ingress | null
  /** Null if it can be probed. */
  readonly results: Results | null
}

const probeAll = async (
  greeted: readonly Greeted[],
  partitions: readonly ProbedPartition[],
  keys: ReadonlyMap<number, bigint>,
): Promise<CallProbes> => {
  const open = greeted.filter(({ results }) => results === null)
  const { through, leftOut } = planProbes(open.length, partitions)
  const ingresses = await Promise.all(
    greeted.map(async (each): Promise<IngressProbes> => {
      const { node, ingress } = each
      const ids = through[open.indexOf(each)]
      const results =
        ingress === null || ids === undefined
          ? (each.results ?? { answered: [], unanswered: [], error: null })
          : await probeThrough(ingress, new Map(ids.map((id) => [id, keys.get(id) ?? 0n])))
      return {
        node,
        address: ingress?.address.url ?? null,
        ...results,
        ...(ingress && listProxyRefusals(ingress)),
      }
    }),
  )
  const planned = new Set(through.flat())
  return { partitions: partitions.filter(({ id }) => planned.has(id)), ingresses, leftOut }
}

interface Found {
  readonly node: string | null
  readonly endpoint: IngressEndpoint | null
  readonly way?: Way
}

/** The ingress in the configuration, and those of the nodes that are up. */
const endpointsOf = async (
  snapshot: Snapshot,
  options: ClusterOptions,
  signal: AbortSignal,
): Promise<readonly Found[]> => {
  const { ingress } = options
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const ofNodes = await Promise.all(
    (configuration === undefined ? [] : ingressNodes(configuration))
      .filter((node) => valueOf(snapshot, facts.ident, node)?.status === 'alive')
      .map(async (node) => {
        const listener = await openListener(snapshot, node, 'ingress', options, signal)
        return { node, endpoint: listener && { address: listener.address }, way: listener?.way }
      }),
  )
  return ingress?.url === undefined
    ? ofNodes
    : [{ node: null, endpoint: endpointAt(ingress.url, ingress.token) }, ...ofNodes]
}

const endpointAt = (
  { protocol, hostname, port, origin, pathname }: URL,
  token: string | undefined,
): IngressEndpoint => {
  const scheme = protocol === 'https:' ? 'https' : 'http'
  return {
    address: {
      url: origin,
      scheme,
      host: hostname.replace(/^\[|\]$/g, ''),
      port: Number(port || (scheme === 'https' ? 443 : 80)),
    },
    pathPrefix: pathname.replace(/\/+$/, ''),
    token,
  }
}

const withoutAddress = (node: string | null, { nodes }: Snapshot): ErrorRecord =>
  errorRecord('RP2401', {
    target: node,
    message: `the ingress of ${nodeNames(nodes)(node ?? '')} has no address for this machine`,
  })

/** Probes for a partition without a working leader would only confirm this, and delay every read by their timeout. */
const partitionsToTry = (
  snapshot: Snapshot,
  keys: ReadonlyMap<number, bigint>,
): readonly ProbedPartition[] => {
  const epochs = valuesOf(snapshot, facts.epoch)
  const leaders = leadersOf(valuesOf(snapshot, facts.clusterState), epochs)
  const stopped = new Set(
    stoppedPartitions(snapshot, lifecycleOf(snapshot)).map(({ partition }) => partition),
  )
  return [...keys.keys()]
    .filter((id) => !stopped.has(id))
    .map((id) => {
      const leader = leaders?.get(id) ?? epochs.get(String(id))?.leader?.nodeId.id
      return { id, node: leader === undefined ? null : nodeKey(leader) }
    })
}
