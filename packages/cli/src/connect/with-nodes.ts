import { once } from 'node:events'
import { connect } from 'node:net'
import { type Settings, settingTable } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { collectorsOf, isAboutServices, shellWord, withoutCredentials } from '@restate-preflight/core/host'
import type { Plan } from '@restate-preflight/engine'
import { notify } from '../output/notices.ts'
import { ownShell } from './admin-token.ts'
import { forDeployments, ofRestateCli, unlessNamed } from './for-deployments.ts'

/** The settings for the cluster that a command reads. */
export interface ChosenSettings extends Settings {
  /** The cluster of Restate's CLI, if the local node is read instead. It may be the same cluster behind a load balancer. */
  readonly elsewhere?: Settings
}

/**
 * The settings for a command that needs the nodes.
 * @throws PreflightError RP1047 if only the Admin API was given.
 */
export const withNodes = (settings: Settings): ChosenSettings => {
  const chosen = withDefaultNode(settings)
  if (!hasOnlyAdminApi(chosen)) return chosen
  throw new PreflightError('RP1047', 'This command needs the nodes, but only the Admin API was given.')
}

/** The settings with the local node, unless they name a cluster. Restate's CLI only knows an Admin API. */
export const withDefaultNode = (settings: Settings): ChosenSettings => {
  suggestRestatectlAddress(settings)
  const ofCli = clusterOfCli(settings)
  if (ofCli === null) return settings
  const local = { ...settings, addresses: [localNode], adminUrl: null }
  if (isLocal(ofCli)) return local
  notify(
    `Reading ${localNode}, but Restate's CLI uses ${urlOf(ofCli)}. For that cluster, pass a node with -s.`,
  )
  return { ...local, elsewhere: withoutNodeChecks(ofCli) }
}

/** Checks of nodes have no results through an Admin API. These settings demand that it can be read instead. */
const withoutNodeChecks = (settings: Settings): Settings => ({
  ...settings,
  profile: 'pre-deploy',
  gate: null,
  select: ['services'],
  advisory: ['services'],
  skip: [],
  counted: [],
  listedBy: { ...settings.listedBy, select: 'caller' },
})

/**
 * The settings for a run of these checks. Only the nodes can show whether one of them may stop.
 * @throws PreflightError RP1047
 */
export const chooseTarget = async (
  { planned }: Plan,
  settings: Settings,
  { waits = false }: { readonly waits?: boolean } = {},
): Promise<ChosenSettings> => {
  const checks = planned.map(({ check }) => check)
  const isAboutNodes = !checks.some(isAboutServices) && collectorsOf(checks).length === 0
  if (isForMaintenance(settings) || (isAboutNodes && clusterOfCli(settings) !== null))
    return withNodes(settings)
  const waitsForNode = waits && settings.gate !== 'pre-deploy' && !checks.every(isAboutServices)
  const monitors = settings.output.some((output) => /^nagios(?:=|$)/.test(output))
  return withLocalNode(settings, { evenIfDown: waitsForNode || monitors })
}

/**
 * The settings for a command that can read the nodes or the Admin API. If they name no cluster, it reads the local node if there is one, and
 * otherwise the cluster of Restate's CLI. Only `RESTATE_ADMIN_URL` has priority over the local node.
 *
 * A command that waits for a node or monitors it needs `evenIfDown`. Otherwise, another cluster would answer for a node that restarts.
 */
export const withLocalNode = async (
  settings: Settings,
  { evenIfDown = false }: { readonly evenIfDown?: boolean } = {},
): Promise<ChosenSettings> => {
  suggestRestatectlAddress(settings)
  const ofCli = clusterOfCli(settings)
  if (ofCli === null || (isFromShell(settings) && !isLocal(ofCli))) return settings
  const local = { ...settings, addresses: [localNode] }
  const hasNode = await isListening(localPorts.fabric, settings)
  // A forwarded admin port has no node. If both ports are closed, the node may be about to start.
  if (isLocal(ofCli))
    return !hasNode && (isFromShell(settings) || (await isListening(localPorts.admin, settings)))
      ? ofCli
      : local
  const readsNode = hasNode || evenIfDown
  notify(
    readsNode
      ? `Reading ${localNode}, but Restate's CLI uses ${urlOf(ofCli)}. For that cluster, add --admin-url ${shellWord(urlOf(ofCli))}`
      : `Reading ${urlOf(ofCli)}, as Restate's CLI does. For a node on this machine, add -s localhost`,
  )
  return readsNode ? { ...local, elsewhere: ofCli } : ofCli
}

/** Chooses once for `serve`, so that it does not turn to another cluster if its configuration is loaded again while the node is down. */
export const lastingChoice = async (first: Settings): Promise<(settings: Settings) => Settings> => {
  const { adminUrl, origins } = isForMaintenance(first) ? first : await withLocalNode(first)
  return (settings) =>
    origins.adminUrl === ofRestateCli && adminUrl !== null ? unlessNamed(settings, () => adminUrl) : settings
}

const isForMaintenance = ({ select }: Settings): boolean => select.includes('tag:maintenance')

const [localNode] = settingTable.addresses.default
const localPorts = { fabric: 5122, admin: 9070 } as const

/** Null if the settings name a cluster, or if `restate` would find none either. */
const clusterOfCli = (settings: Settings): Settings | null => {
  if (isFromShell(settings)) return hasOnlyAdminApi(settings) ? settings : null
  try {
    const ofCli = forDeployments(settings, ownShell())
    return ofCli === settings ? null : ofCli
  } catch (error) {
    if (!PreflightError.is(error)) throw error
    notify(`Reading ${localNode}. ${error.message}`)
    return null
  }
}

const hasOnlyAdminApi = ({ addresses, usesKubernetes, adminUrl }: Settings): boolean =>
  addresses.length === 0 && !usesKubernetes && adminUrl !== null

const isFromShell = ({ origins }: Settings): boolean => origins.adminUrl === 'env RESTATE_ADMIN_URL'

const isLocal = ({ adminUrl }: Settings): boolean =>
  /^(?:http:\/\/)?(?:localhost|127\.0\.0\.1|\[::1\]):9070\/?$/i.test(adminUrl ?? '')

const urlOf = ({ adminUrl }: Settings): string => withoutCredentials(adminUrl ?? '')

/** The variable may belong to another cluster, so it is never used unasked. One address cannot stand for several configured clusters. */
const suggestRestatectlAddress = ({ origins, usesKubernetes, clusterNames }: Settings): void => {
  if (origins.addresses !== 'default' || usesKubernetes || clusterNames.length > 1) return
  if ((process.env['RESTATECTL_ADDRESS'] ?? '').trim() === '') return
  notify('RESTATECTL_ADDRESS is not used. To read its nodes, add -s "$RESTATECTL_ADDRESS"')
}

/** A port that does not answer in time belongs to a node that hangs. */
const isListening = async (port: number, { connectTimeoutMs }: Settings): Promise<boolean> => {
  const signal = AbortSignal.timeout(connectTimeoutMs)
  const socket = connect(port, 'localhost')
  try {
    await once(socket, 'connect', { signal })
    return true
  } catch {
    return signal.aborted
  } finally {
    socket.destroy()
  }
}
