import type { Settings } from '@restate-preflight/config'
import type { PlannedCollector } from '@restate-preflight/engine'
import type { KubernetesApi } from '@restate-preflight/kubernetes'
import { showProgress } from '../progress.ts'
import { openSource, type OpenSource } from '../source.ts'

/**
 * Returns a function that connects to the addresses of the pods, and to those that the user gave. Each decision connects again, because
 * pods change their IP addresses.
 * @throws PreflightError if the addresses or TLS files in the settings are invalid.
 */
export const clusterOpener = async (
  settings: Settings,
  api: KubernetesApi,
  collectors: readonly PlannedCollector[],
): Promise<(ofPods: readonly string[]) => Promise<OpenSource>> => {
  const silent = showProgress({ isTerminal: false, width: 0, color: false })
  // In a pod, nodes are reached by IP, so a drain that moves the DNS server does no harm. Elsewhere, port-forwards are not used: they
  // would take a wide permission, and much of the time for a decision.
  const usesKubernetes = api.context === null
  const open = (ofPods: readonly string[]) => {
    const addresses = [...new Set([...ofPods, ...settings.addresses])]
    return openSource({ ...settings, addresses, usesKubernetes }, undefined, silent, collectors)
  }
  // Opening does not connect yet, but reports invalid settings before the first decision.
  await (await open(['localhost']))[Symbol.asyncDispose]()
  return open
}
