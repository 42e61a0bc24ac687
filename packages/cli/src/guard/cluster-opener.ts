import type { Settings } from '@restate-preflight/config'
import type { PlannedCollector } from '@restate-preflight/engine'
import { showProgress } from '../progress.ts'
import { openSource, type OpenSource } from '../source.ts'

/**
 * Returns a function that connects to the addresses of the pods, and to those that the user gave. Each decision connects again, because
 * pods change their IP addresses.
 * @throws PreflightError if the addresses or TLS files in the settings are invalid.
 */
export const clusterOpener = async (
  settings: Settings,
  collectors: readonly PlannedCollector[],
): Promise<(ofPods: readonly string[]) => Promise<OpenSource>> => {
  const silent = showProgress({ isTerminal: false, width: 0, color: false })
  const given = settings.origins.addresses === 'default' ? [] : settings.addresses
  const open = (ofPods: readonly string[]) =>
    openSource({ ...settings, addresses: [...new Set([...ofPods, ...given])] }, undefined, silent, collectors)
  // Opening does not connect yet, but reports invalid settings before the first decision.
  await (await open(['localhost']))[Symbol.asyncDispose]()
  return open
}
