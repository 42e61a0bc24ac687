import {
  type AdminEndpoint,
  parseAdminUrl,
  parseToken,
  readTlsFiles,
  readTokenFile,
} from '@restate-preflight/cluster'
import type { Settings } from '@restate-preflight/config'

/**
 * How to reach the Admin API at a URL of the settings. The token is read here, so that it is never part of the settings.
 * @throws PreflightError RP1008, RP1045 or RP1046.
 */
export const adminEndpointOf = async (settings: Settings, url: string): Promise<AdminEndpoint> => {
  const address = parseAdminUrl(url)
  // The URL has been chosen together with its own credentials.
  const token = address.basicAuth === undefined ? await tokenOf(settings) : undefined
  return {
    ...address,
    token,
    tls: await readTlsFiles(settings.adminTls),
    connectTimeoutMs: settings.connectTimeoutMs,
    timeoutMs: settings.rpcTimeoutMs,
  }
}

const tokenOf = async ({ adminTokenFile }: Settings): Promise<string | undefined> => {
  if (adminTokenFile !== null) return readTokenFile(adminTokenFile)
  const text = process.env['RESTATE_AUTH_TOKEN'] ?? ''
  return text === '' ? undefined : parseToken(text, 'RESTATE_AUTH_TOKEN')
}
