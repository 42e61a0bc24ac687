import { clusterSubject, facts, type Fact, type Snapshot, PreflightError } from '@restate-preflight/core'
import { collectedAt, deploymentFacts, factOf, withFacts } from '@restate-preflight/core/host'
import { openAdminClient, type AdminClient } from '../admin/admin-client.ts'
import { adminQueries } from '../admin/queries.ts'
import { rowsOf } from '../admin/read-services.ts'
import { recordOf } from '../admin/with-services.ts'
import { listenerAddress, openListener } from '../listener-address.ts'
import type { AdminEndpoint, ClusterOptions } from '../options.ts'
import { currentTls } from '../tls.ts'
import { readRegistration, type WantedRegistration } from './registration.ts'
import { isBlocked } from '../passage.ts'

/** What to read for a question. */
export type DeploymentReads =
  { readonly fact: 'attempts' } | ({ readonly fact: 'registration' } & WantedRegistration)

/** How to reach the Admin API of a snapshot again. */
export type AdminOptions = Pick<
  ClusterOptions,
  'admin' | 'addressMap' | 'gateway' | 'connectTimeoutMs' | 'rpcTimeoutMs' | 'tls'
>

/** Adds one of `deploymentFacts` to a snapshot, from the Admin API that it was read from. Never rejects because of the cluster. */
export const withDeploymentFacts = async (
  snapshot: Snapshot,
  wanted: DeploymentReads,
  options: AdminOptions,
  signal: AbortSignal,
): Promise<Snapshot> => {
  const { id } = deploymentFacts[wanted.fact]
  const withFact = (fact: Fact<unknown>): Snapshot =>
    withFacts(snapshot, { [id]: { [clusterSubject]: fact } })
  const api = factOf(snapshot, facts.adminApi)
  if (api.status === 'unavailable') return withFact(api)
  const askedAt = new Date().toISOString()
  try {
    const endpoint = await findAdminEndpoint(snapshot, api.value.address, options, signal)
    using client = await openAdminClient(endpoint)
    const value =
      wanted.fact === 'attempts'
        ? await readAttempts(client, signal)
        : await readRegistration({ client, endpoint, version: api.value.version, signal }, wanted)
    return withFact(collectedAt(value, new Date().toISOString()))
  } catch (error) {
    const gaveUpAt = new Date().toISOString()
    return withFact({ status: 'unavailable', error: recordOf(error, id), askedAt, gaveUpAt })
  }
}

/** The Admin API in the options, or that of a node. If that was reached through a Unix socket, its URL does not name the socket. */
export const findAdminEndpoint = async (
  snapshot: Snapshot,
  url: string,
  options: AdminOptions,
  signal: AbortSignal,
): Promise<AdminEndpoint> => {
  if (options.admin !== undefined) return options.admin()
  const addressOf = (key: string) => listenerAddress(snapshot, key, 'admin', options.addressMap)
  const keys = snapshot.nodes.map(({ key }) => key)
  const node =
    keys.find((key) => addressOf(key)?.url === url) ??
    keys.find((key) => addressOf(key)?.socketPath !== undefined)
  const { address, way } = (await openListener(snapshot, node ?? '', 'admin', options, signal)) ?? {}
  if (isBlocked(way)) throw new PreflightError('RP2420', way.message, { target: url })
  return {
    url,
    socketPath: address?.socketPath,
    passage: way,
    tls: await currentTls(options.tls),
    connectTimeoutMs: options.connectTimeoutMs,
    timeoutMs: options.rpcTimeoutMs,
  }
}

const readAttempts = async (client: AdminClient, signal: AbortSignal): Promise<Record<string, number>> => {
  const rows = await rowsOf<{ readonly deployment: string; readonly count: number }>(
    client,
    adminQueries.attempts,
    signal,
  )
  return Object.fromEntries(rows.map(({ deployment, count }) => [deployment, count]))
}
