import {
  type AdminEndpoint,
  parseAdminUrl,
  parseToken,
  readTlsFiles,
  readTokenFile,
} from '@restate-preflight/cluster'
import { formatPath, type Settings } from '@restate-preflight/config'
import { ownShell, type TokenSource, tokenSourceOf } from './admin-token.ts'

/**
 * How to reach the Admin API at a URL of the settings. The token is read here, so that it is never part of the settings.
 * @throws PreflightError RP1007, RP1008, RP1045 or RP1046.
 */
export const readAdminSettings = async (settings: Settings, url: string): Promise<AdminEndpoint> => {
  const address = parseAdminUrl(url)
  // The URL has been chosen together with its own credentials.
  const source =
    address.basicAuth === undefined ? tokenSourceOf({ ...settings, adminUrl: url }, ownShell()) : undefined
  return {
    ...address,
    token: source && (await tokenOf(source)),
    tokenFix: source && findTokenFix(source, settings),
    proxies:
      settings.proxy === null || address.socketPath !== undefined
        ? null
        : (await import('@restate-preflight/cluster/deployments')).parseProxy(settings.proxy, address.url),
    tls: { ...(await readTlsFiles(settings.adminTls)), anyHost: settings.tlsAnyHost },
    connectTimeoutMs: settings.connectTimeoutMs,
    timeoutMs: settings.rpcTimeoutMs,
  }
}

/** What to do if the Admin API refuses the request; undefined if the usual advice fits. */
const findTokenFix = (source: TokenSource, { withholdsToken, cluster }: Settings): string | undefined => {
  if (source.from === 'cli' && source.isLogin)
    return 'Your login to Restate Cloud may have expired. `restate services list` renews it since CLI 1.8.2. Otherwise, run `restate cloud login`.'
  if (source.from !== 'none' || !withholdsToken) return undefined
  const setting = formatPath(['clusters', cluster ?? '', 'adminTokenFile'])
  return `Put the token of this cluster into a file, and set \`${setting}\` to its path. With several Admin URLs, a token in the environment only goes to the default or the named cluster.`
}

const tokenOf = async (source: TokenSource): Promise<string | undefined> => {
  if (source.from === 'none') return undefined
  if (source.from === 'file') return readTokenFile(source.file)
  return parseToken(
    source.token,
    source.from === 'cli' ? "the configuration of Restate's CLI" : 'RESTATE_AUTH_TOKEN',
  )
}
