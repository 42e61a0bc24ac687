import { once } from 'node:events'
import { connect } from 'node:net'
import { type Settings, settingTable } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { collectorsOf, isAboutServices } from '@restate-preflight/core/host'
import type { Plan } from '@restate-preflight/engine'

/**
 * The settings for a command that needs the nodes. The variable of Restate's CLI is not meant for such a command, so it is ignored.
 * @throws PreflightError RP1047 if only the Admin API was given.
 */
export const withNodes = (settings: Settings): Settings => {
  if (!hasOnlyAdminApi(settings)) return settings
  if (isFromShell(settings)) return { ...settings, addresses: settingTable.addresses.default, adminUrl: null }
  throw new PreflightError('RP1047', 'This command needs the nodes, but only the Admin API was given.')
}

/**
 * The settings for a run of these checks. Only the nodes can show whether one of them may stop. The variable of Restate's CLI is also
 * ignored if all checks need the nodes.
 * @throws PreflightError RP1047
 */
export const withTargetFor = async ({ planned }: Plan, settings: Settings): Promise<Settings> => {
  const checks = planned.map(({ check }) => check)
  const isAboutNodes = !checks.some(isAboutServices) && collectorsOf(checks).length === 0
  const isMaintenance = settings.select.includes('tag:maintenance')
  return isMaintenance || (isAboutNodes && isFromShell(settings))
    ? withNodes(settings)
    : withLocalNode(settings)
}

/** If the variable of Restate's CLI names the Admin API of the local node, that node is read too. A forwarded admin port has no such node. */
export const withLocalNode = async (settings: Settings): Promise<Settings> => {
  const isLocal = /^(?:http:\/\/)?(?:localhost|127\.0\.0\.1|\[::1\]):9070\/?$/i.test(settings.adminUrl ?? '')
  return isLocal && hasOnlyAdminApi(settings) && isFromShell(settings) && (await hasLocalNode(settings))
    ? { ...settings, addresses: settingTable.addresses.default }
    : settings
}

const hasOnlyAdminApi = ({ addresses, usesKubernetes, adminUrl }: Settings): boolean =>
  addresses.length === 0 && !usesKubernetes && adminUrl !== null

const isFromShell = ({ origins }: Settings): boolean => origins.adminUrl === 'env RESTATE_ADMIN_URL'

/** A port that does not answer in time belongs to a node that hangs. */
const hasLocalNode = async ({ connectTimeoutMs }: Settings): Promise<boolean> => {
  const { hostname, port } = new URL(settingTable.addresses.default[0])
  const signal = AbortSignal.timeout(connectTimeoutMs)
  const socket = connect(Number(port), hostname)
  try {
    await once(socket, 'connect', { signal })
    return true
  } catch {
    return signal.aborted
  } finally {
    socket.destroy()
  }
}
