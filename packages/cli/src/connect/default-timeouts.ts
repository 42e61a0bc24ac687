import type { Settings } from '@restate-preflight/config'

/** Replaces the default timeouts for commands that read a cluster repeatedly. Configured timeouts are kept. */
export const withDefaultTimeouts = (
  settings: Settings,
  defaults: Pick<Settings, 'timeoutMs' | 'rpcTimeoutMs'>,
): Settings => {
  const { timeoutMs, rpcTimeoutMs, origins } = settings
  return {
    ...settings,
    timeoutMs: origins.timeoutMs === 'default' ? defaults.timeoutMs : timeoutMs,
    rpcTimeoutMs: origins.rpcTimeoutMs === 'default' ? defaults.rpcTimeoutMs : rpcTimeoutMs,
  }
}
