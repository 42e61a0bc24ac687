import { parseAddressMap, readTlsFiles } from '@restate-preflight/cluster'
import type { AdminOptions } from '@restate-preflight/cluster/deployments'
import type { Settings } from '@restate-preflight/config'
import type { Gateway } from '@restate-preflight/core/host'
import { readAdminSettings } from './admin-endpoint.ts'

/** How a command reaches the Admin API of a snapshot again, for reads of its own. */
export const adminOptionsOf = (
  settings: Settings,
  gateway: Gateway<AbortSignal> | undefined,
): AdminOptions => {
  const { adminUrl, connectTimeoutMs, rpcTimeoutMs } = settings
  return {
    admin: adminUrl === null ? undefined : () => readAdminSettings(settings, adminUrl),
    addressMap: parseAddressMap(settings.addressMap),
    gateway,
    tls: async () => ({ ...(await readTlsFiles(settings.tls)), anyHost: settings.tlsAnyHost }),
    connectTimeoutMs,
    rpcTimeoutMs,
  }
}
