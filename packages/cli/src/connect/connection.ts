import {
  openCluster,
  parseAddresses,
  parseAddressMap,
  readTlsFiles,
  type Cluster,
  type ClusterOptions,
  type TlsMaterial,
} from '@restate-preflight/cluster'
import type { Settings } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { readAdminSettings } from './admin-endpoint.ts'
import { gatewayOf } from './gateway.ts'
import { withNodes } from './with-nodes.ts'

/**
 * Opens the nodes of the cluster in the settings.
 * @throws PreflightError RP1001, RP1004, RP1007, RP1008 or RP1047.
 */
export const connect = async (settings: Settings): Promise<Cluster> =>
  openCluster(await connectionOf(withNodes(settings)))

/**
 * Opens the cluster in the settings through its nodes, its Admin API, or both.
 * @throws PreflightError RP1001, RP1004, RP1007, RP1008, RP1045 or RP1046.
 */
export const connectWithAdmin = async (
  settings: Settings,
  now: () => number = Date.now,
): Promise<Cluster> => {
  const options = await connectionOf(settings)
  const { adminUrl } = settings
  const admin = adminUrl === null ? undefined : () => readAdminSettings(settings, adminUrl)
  // Errors in the URL and the token must appear before the first connection.
  await admin?.()
  return openCluster({ ...options, admin, now: () => new Date(now()) })
}

const connectionOf = async (settings: Settings): Promise<ClusterOptions> => {
  const {
    addresses,
    adminUrl,
    clusterNames,
    clusterError,
    addressMap,
    tls,
    tlsAnyHost,
    ingress,
    singleAddress,
    connectTimeoutMs,
    rpcTimeoutMs,
    concurrency,
  } = settings
  if (clusterError !== null) throw clusterError
  const readFiles = async (): Promise<TlsMaterial> => ({ ...(await readTlsFiles(tls)), anyHost: tlsAnyHost })
  // Errors in the files must appear before the first connection.
  await readFiles()
  return {
    addresses: parseAddresses(
      adminUrl === null && !settings.usesKubernetes ? chosen(addresses, clusterNames) : addresses,
    ),
    gateway: await gatewayOf(settings),
    addressMap: parseAddressMap(addressMap),
    tls: readFiles,
    ingress: {
      url: ingress.url === undefined ? undefined : new URL(ingress.url),
      token: ingress.token?.trim(),
      probes: ingress.probes,
      // A healthy cluster must not miss the deadline because of this.
      confirmMs: settings.timeoutMs / 4,
    },
    singleAddress,
    connectTimeoutMs,
    rpcTimeoutMs,
    connectsEarly: true,
    concurrency,
  }
}

const chosen = (addresses: readonly string[], clusters: readonly string[]): readonly string[] => {
  if (addresses.length > 0) return addresses
  throw noneSelected('configuration', clusters)
}

const maxNamed = 5

const waysToSelect = {
  configuration: 'Use --cluster NAME, or set `defaultCluster` in the configuration.',
  history: 'Use --cluster NAME, or --address ADDRESS for a cluster that is not in the configuration.',
}

/** The error if there are several clusters, and none is selected. */
export const noneSelected = (
  place: keyof typeof waysToSelect,
  clusters: readonly string[],
): PreflightError => {
  const left = clusters.length - maxNamed
  const names = [...clusters.slice(0, maxNamed), ...(left > 0 ? [`and ${left} more`] : [])].join(', ')
  return new PreflightError('RP1007', `The ${place} has several clusters, and none is selected: ${names}.`, {
    fix: waysToSelect[place],
  })
}
