import type { Settings } from '@restate-preflight/config'
import { adminUrlOfCli, type Shell } from './restate-cli.ts'

/** The origin of an admin URL that `forDeployments` has chosen. */
export const ofRestateCli = 'restate CLI'

/**
 * The settings for a command about deployments. It runs next to `restate deployments register`, so if nothing names a cluster, it uses the
 * one of Restate's CLI instead of the local node.
 * @throws PreflightError RP1048
 */
export const forDeployments = (settings: Settings, shell: Shell): Settings => {
  const { adminUrl: given, usesKubernetes, clusterNames, origins } = settings
  if (given !== null || usesKubernetes || clusterNames.length > 0 || origins.addresses !== 'default')
    return settings
  const adminUrl = adminUrlOfCli(shell)
  return { ...settings, addresses: [], adminUrl, origins: { ...origins, adminUrl: ofRestateCli } }
}
