import { setMaxListeners } from 'node:events'
import {
  clusterSubject,
  errorRecord,
  facts,
  PreflightError,
  valueOf,
  type ErrorRecord,
  type Fact,
  type Snapshot,
} from '@restate-preflight/core'
import {
  errorCodes,
  lifecycleOf,
  maskTexts,
  serviceFacts,
  stoppedPartitions,
  delayedSends,
  storedCalls,
  toErrorRecord,
  withFacts,
  withSources,
} from '@restate-preflight/core/host'
import type { AdminApi } from '@restate-preflight/core/model'
import { listenerAddress, openListener } from '../listener-address.ts'
import type { AdminEndpoint, ClusterOptions, CollectOptions } from '../options.ts'
import { isBlocked } from '../passage.ts'
import { currentTls } from '../tls.ts'
import type { AdminClient } from './admin-client.ts'
import { createAttempt, type EarlyContact, timeoutsForNode } from './early-contact.ts'
import { once } from './once.ts'
import { forgive, withBudget } from './query-budget.ts'
import { serviceReads, withPartitionsAnswer } from './read-services.ts'
import { readDelayedSends, readStoredCalls } from './stored-calls.ts'

/**
 * Adds the wanted facts about services to a snapshot. Never rejects because of the cluster. `probing` resolves to the same snapshot with
 * its probes. The Admin API is read meanwhile, and the result has both.
 */
export type WithServices = (
  snapshot: Snapshot,
  asked: CollectOptions,
  signal: AbortSignal,
  probing?: Promise<Snapshot>,
  early?: EarlyContact,
) => Promise<Snapshot>

const adminFacts = { ...serviceFacts, storedCalls, delayedSends }

type FactName = keyof typeof adminFacts

interface Opened {
  readonly client: AdminClient
  readonly api: AdminApi
}

const maxCandidates = 3

/** Reads services from the Admin API in the options, or else from that of a node. The token is only sent to the first. */
export const servicesReader = (options: ClusterOptions, now: () => Date): WithServices => {
  const open = async (
    snapshot: Snapshot,
    given: Promise<AdminEndpoint> | undefined,
    signal: AbortSignal,
    early: EarlyContact | undefined,
  ): Promise<Opened> => {
    const obstacle = obstacleIn(snapshot)
    if (obstacle !== null) throw obstacle
    if (given !== undefined) return firstToAnswer([await given], signal, early)
    const candidates = servingNodes(snapshot)
      .filter((node) => listenerAddress(snapshot, node, 'admin', options.addressMap) !== null)
      .slice(0, maxCandidates)
    const listeners = await Promise.all(
      candidates.map((node) => openListener(snapshot, node, 'admin', options, signal)),
    )
    // The address map can lead to a proxy with TLS.
    const tls = listeners.some((listener) => listener?.address.scheme === 'https')
      ? await currentTls(options.tls)
      : {}
    const endpoints = listeners.flatMap((listener) => {
      if (listener === null || isBlocked(listener.way)) return []
      const { url, socketPath } = listener.address
      return {
        url: socketPath === undefined ? url : 'http://localhost',
        socketPath,
        passage: listener.way,
        tls,
        ...timeoutsForNode(options),
      }
    })
    if (endpoints.length === 0)
      throw leftOut(
        listeners.map((listener) => listener?.way).find(isBlocked)?.message ?? 'no Admin API was found',
      )
    return firstToAnswer(endpoints, signal, early).catch((error: unknown) => {
      throw signal.aborted || !PreflightError.is(error) || error.code === errorCodes.adminApiTimedOut
        ? error
        : leftOut(whyUnusable(error), error)
    })
  }

  // After a probe without an answer, queries would probably hang too, so the next read waits for its probes.
  let wasUnanswered = false

  return async (unprobed, asked, ending, probing = Promise.resolve(unprobed), early) => {
    const names = adminFactsFor(options, asked, unprobed.addresses.length > 0)
    if (names.length === 0) return probing
    const snapshot = wasUnanswered ? await probing : unprobed
    const dropping = new AbortController()
    const signal = AbortSignal.any([ending, dropping.signal])
    // Each request adds a listener, which is not a leak.
    setMaxListeners(0, signal)
    const askedAt = now().toISOString()
    const given = (early ?? options).admin?.()
    const adminUrl = given?.then(
      ({ url }) => url,
      () => undefined,
    )
    const opening = open(snapshot, given, signal, early)
    const reads = opening.then(({ client, api }) => {
      const budgeted = withBudget(client)
      const own = serviceReads(budgeted, api, asked, signal)
      const invocations = once(own.invocations)
      const afterCounts = (): Promise<AdminApi> =>
        invocations().then(
          () => api,
          (error: unknown) => (isLeftOut(error) ? api : withPartitionsAnswer(client, api, signal)),
        )
      return {
        ...own,
        ...(names.includes('invocations') && { invocations, adminApi: afterCounts }),
        // The port of a node leads to that node.
        ...(given === undefined && { registryViews: () => Promise.resolve([]) }),
        storedCalls: () => readStoredCalls(budgeted, snapshot, signal),
        delayedSends: () => readDelayedSends(budgeted, signal),
      }
    })
    const unavailable = (name: FactName, error: unknown): Fact<never> => ({
      status: 'unavailable',
      error: recordOf(error, adminFacts[name].id),
      askedAt,
      gaveUpAt: now().toISOString(),
    })
    const factOf = async (name: FactName): Promise<Fact<unknown>> => {
      try {
        const read = await (await reads)[name]()
        // Later requests go to the address of the Admin API, which the user has given.
        const value = name === 'adminApi' ? read : maskTexts(read)
        return { status: 'collected', value, node: null, readAt: now().toISOString() }
      } catch (error) {
        return unavailable(name, error)
      }
    }
    const reading = Promise.all(
      [...new Set<FactName>(['adminApi', ...names])].map(async (name) => [name, await factOf(name)] as const),
    )

    const probed = await probing
    const probedMs = performance.now()
    wasUnanswered = hasUnansweredProbes(probed)
    const obstacle = wasUnanswered ? obstacleIn(probed) : null
    if (obstacle !== null) dropping.abort()
    const read = (await reading).map(
      ([name, fact]) =>
        [
          adminFacts[name].id,
          { [clusterSubject]: obstacle === null ? fact : unavailable(name, obstacle) },
        ] as const,
    )
    using client = (await opening.catch(() => undefined))?.client
    if (obstacle !== null && client !== undefined) forgive(client.url)
    const url = await adminUrl
    const { requests = 0, bytes = 0 } = client?.cost() ?? {}
    return withFacts(url === undefined ? probed : { ...probed, adminUrl: url }, Object.fromEntries(read), {
      endedAt: now().toISOString(),
      rpcs: requests,
      bytesReceived: bytes,
      durationMs: performance.now() - probedMs,
    })
  }
}

/** The facts of the Admin API that a collection reads. Without nodes, only the counts show whether the partitions answer. */
export const adminFactsFor = (
  { admin }: ClusterOptions,
  { needs, calls }: CollectOptions,
  hasNodes: boolean,
): readonly FactName[] => {
  const wanted = needs === undefined ? undefined : withSources(needs)
  return (Object.keys(adminFacts) as FactName[]).filter(
    (name) =>
      (wanted?.has(adminFacts[name].id) ?? (admin !== undefined && name in serviceFacts)) ||
      (name === 'invocations' && !hasNodes && calls !== 'none'),
  )
}

/** Why queries would only wait, as the error RP4023; null if nothing shows that. */
const obstacleIn = (snapshot: Snapshot): PreflightError | null => {
  const lifecycle = lifecycleOf(snapshot)
  if (lifecycle.state === 'split') return leftOut('the nodes belong to different clusters')
  if (lifecycle.state === 'metadata-unavailable') return leftOut('the metadata store is not available')
  if (['unprovisioned', 'provisioning', 'forming', 'bootstrapping'].includes(lifecycle.state))
    return leftOut('the cluster has not started yet')
  if (stoppedPartitions(snapshot, lifecycle).length > 0) return leftOut('not all partitions have a leader')
  return hasUnansweredProbes(snapshot) ? leftOut('not all partitions answer') : null
}

const hasUnansweredProbes = (snapshot: Snapshot): boolean =>
  valueOf(snapshot, facts.probes)?.ingresses.some(({ unanswered }) => unanswered.length > 0) === true

/** The keys of the nodes that work. */
const servingNodes = (snapshot: Snapshot): readonly string[] => {
  const lifecycle = lifecycleOf(snapshot)
  return snapshot.nodes.flatMap(({ key }) =>
    lifecycle.nodes.get(key)?.state === 'serving' &&
    valueOf(snapshot, facts.ident, key)?.adminStatus === 'ready'
      ? [key]
      : [],
  )
}

/** Tries the endpoints at the same time, so that closed ports delay a run only once. Rejects with the error of the first. */
const firstToAnswer = async (
  endpoints: readonly AdminEndpoint[],
  signal: AbortSignal,
  early: EarlyContact | undefined,
): Promise<Opened> => {
  const attempts = await Promise.all(
    endpoints.map(async (one) => (await early?.take(one, signal)) ?? createAttempt(one, signal)),
  )
  let chosen: Opened | undefined
  try {
    chosen = await Promise.any(attempts.map(async ({ client, answer }) => ({ client, api: await answer() })))
    return chosen
  } catch (error) {
    throw (error as AggregateError).errors[0]
  } finally {
    for (const { client } of attempts) if (client !== chosen?.client) client[Symbol.dispose]()
  }
}

const whyUnusable = ({ code, target }: PreflightError): string => {
  const port = `port ${URL.parse(target ?? '')?.port || 'of the Admin API'}`
  if (code === errorCodes.adminApiNotReachable) return `${port} is closed to this machine`
  return code === errorCodes.adminApiDeniedAccess
    ? `${port} requires a token`
    : `${port} does not answer like the Admin API`
}

/** `reason` is a clause that can follow "because". */
const leftOut = (reason: string, cause?: PreflightError): PreflightError =>
  new PreflightError('RP4023', reason, { layers: cause === undefined ? [] : [cause.message] })

const isLeftOut = (error: unknown): boolean =>
  PreflightError.is(error) && error.code === errorCodes.servicesNotExamined

/** Responses are not validated field by field: one with another structure fails while it is converted. */
export const recordOf = (error: unknown, factId: string): ErrorRecord =>
  error instanceof TypeError || error instanceof RangeError
    ? errorRecord('RP2422', { message: `the response for ${factId} has an unknown structure` })
    : toErrorRecord(error)
