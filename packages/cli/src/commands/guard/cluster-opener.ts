import type { PlannedCollector } from '@restate-preflight/engine'
import type { KubernetesApi } from '@restate-preflight/kubernetes'
import type { GuardProcess } from '@restate-preflight/kubernetes/guard'
import { connect } from '../../connect/connection.ts'
import { type BanHistoryInput, findHistory, openBanHistory } from '../../history/ban-history.ts'
import { findSharedRun } from '../../history/shared-run.ts'
import { showProgress } from '../../output/progress.ts'
import { openSource } from '../../connect/source.ts'

/** A node that hangs is asked twice, and that must end long before the timeout of the webhook. */
const maxReplyMs = 5_000
const maxHistoryMs = 2_000

/**
 * Returns the functions with which the guard reaches Restate. The cluster is read through the addresses of the pods, and those that the
 * user gave. Each decision connects again, because pods change their IP addresses.
 * @throws PreflightError if the addresses or TLS files in the settings are invalid.
 */
export const clusterOpener = async (
  search: BanHistoryInput,
  api: KubernetesApi,
  collectors: readonly PlannedCollector[],
): Promise<Pick<GuardProcess, 'openCluster' | 'openHistory' | 'askNode'>> => {
  const { settings } = search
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
  // The default file belongs to a user, and not to a server.
  const location = settings.history === null ? (findSharedRun(api) ?? null) : findHistory(settings)
  return {
    openCluster: open,
    openHistory: () => openBanHistory({ live: true }, search, { timeoutMs: maxHistoryMs, location }),
    askNode: async (address, signal) => {
      // A node reports its identity from memory, so that takes no longer than a connection.
      const rpcTimeoutMs = Math.min(settings.rpcTimeoutMs, settings.connectTimeoutMs, maxReplyMs)
      await using cluster = await connect({ ...settings, addresses: [address], usesKubernetes, rpcTimeoutMs })
      const { silence, nodes } = await cluster.discover({ nearest: true, signal })
      return silence === null
        ? { hasJoined: nodes.some(({ ident }) => ident?.nodeId != null) }
        : { error: silence }
    },
  }
}
