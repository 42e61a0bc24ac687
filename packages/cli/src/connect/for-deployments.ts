import { type Settings, settingTable } from '@restate-preflight/config'
import { adminUrlOfCli, type Shell } from './restate-cli.ts'

/** The origin of an admin URL that `forDeployments` has chosen. */
export const ofRestateCli = 'restate CLI'

/**
 * The settings with the cluster that `restate` would use, unless they name one. Commands about deployments use them as they are, because
 * they run next to `restate deployments register`. Other commands also consider the local node: see `withLocalNode`.
 * @throws PreflightError RP1048
 */
export const forDeployments = (settings: Settings, shell: Shell): Settings =>
  unlessNamed(settings, () => adminUrlOfCli(shell))

/** The settings with this Admin API of Restate's CLI, unless they name a cluster. */
export const unlessNamed = (settings: Settings, urlOfCli: () => string): Settings => {
  const { addresses, adminUrl: given, usesKubernetes, clusterNames, origins } = settings
  // The guard and the history replace the addresses without changing their origin.
  const hasAddress =
    origins.addresses !== 'default' || addresses.join() !== settingTable.addresses.default.join()
  if (given !== null || usesKubernetes || clusterNames.length > 0 || hasAddress) return settings
  return { ...settings, addresses: [], adminUrl: urlOfCli(), origins: { ...origins, adminUrl: ofRestateCli } }
}
