import { defaultSettings, type Settings } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'

/**
 * The settings for a command that needs the nodes. The variable of Restate's CLI is not meant for such a command, so it is ignored.
 * @throws PreflightError RP1047 if only the Admin API was given.
 */
export const withNodes = (settings: Settings): Settings => {
  if (settings.addresses.length > 0 || settings.usesKubernetes || settings.adminUrl === null) return settings
  if (settings.origins.adminUrl === 'env RESTATE_ADMIN_URL')
    return { ...settings, addresses: defaultSettings.addresses, adminUrl: null }
  throw new PreflightError('RP1047', 'This command needs the nodes, but only the Admin API was given.')
}
