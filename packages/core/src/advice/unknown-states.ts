import { derived } from '../facts/derived.ts'
import { facts } from '../facts/facts.ts'
import { hasExternalMetadataStore } from '../metadata/metadata-store.ts'
import type { ClusterStateView, Ident, Logs, NodesConfiguration } from '../model/index.ts'
import { type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import { findNewerVersion } from '../versions/newer-version.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import type { ActionDraft } from '../steps/action.ts'

/**
 * The step that replaces all writes while the cluster has a state, a provider or a status that is not known; otherwise null. Such a value
 * looks like a fault to the checks, but may be healthy.
 */
export const askAboutUnknownState = derived((snapshot: Snapshot): ActionDraft | null => {
  const what = findInNodes(snapshot) ?? findInLogs(valueOf(snapshot, facts.logs)) ?? findStatus(snapshot)
  if (what === null) return null
  return {
    text: `Change nothing for this yet, because this restate-preflight does not know ${what}. Upgrade restate-preflight, and check again.`,
  }
})

const findInNodes = (snapshot: Snapshot): string | null => {
  const nameOf = nodeNames(snapshot.nodes)
  for (const node of valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []) {
    if (node.storageState === 'unknown') return `the storage state of ${nameOf(node.id)}`
    if (node.workerState === 'unknown') return `the worker state of ${nameOf(node.id)}`
    if (node.metadataServerState === 'unknown') return `the metadata server state of ${nameOf(node.id)}`
  }
  return null
}

const findInLogs = (logs: Logs | undefined): string | null => {
  if (logs === undefined) return null
  const provider = logs.defaultProvider
  if (provider.kind === 'unknown' && provider.name !== 'not recorded') return 'the default log provider'
  for (const { id, chain } of logs.logs) {
    // A known provider with unreadable parameters is damage.
    const isUnknown = chain.some(
      ({ loglet }) => loglet.kind === 'unreadable' && !['replicated', 'sealed'].includes(loglet.name),
    )
    if (isUnknown) return `a provider of log ${id}`
  }
  return null
}

/** In the known versions, `unknown` is a status that the node has not set yet. */
const findStatus = (snapshot: Snapshot): string | null => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  if (configuration === undefined) return null
  if (findNewerVersion(configuration.nodes.map(({ binaryVersion }) => binaryVersion)) === undefined)
    return null
  const nameOf = nodeNames(snapshot.nodes)
  for (const [node, ident] of valuesOf(snapshot, facts.ident))
    if (hasUnknownStatus(ident, configuration)) return `a status of ${nameOf(node)}`
  for (const { nodes } of valuesOf(snapshot, facts.gossip).values()) {
    const node = nodes.find(({ state }) => state === 'unknown')
    if (node !== undefined) return `the gossip state of ${nameOf(node.id)}`
  }
  const views = [...valuesOf(snapshot, facts.clusterState).values()]
  return views.some(hasUnknownReplica) ? 'the status of a replica' : null
}

/** A role that does not run has no status. */
const hasUnknownStatus = (ident: Ident, configuration: NodesConfiguration): boolean => {
  if (ident.status !== 'alive') return ident.status === 'unknown'
  const statuses = new Map<string, string>([
    ['admin', ident.adminStatus],
    ['worker', ident.workerStatus],
    ['log-server', ident.logServerStatus],
  ])
  if (!hasExternalMetadataStore(configuration)) statuses.set('metadata-server', ident.metadataServerStatus)
  return ident.roles.some((role) => statuses.get(role) === 'unknown')
}

const hasUnknownReplica = ({ nodes }: ClusterStateView): boolean =>
  nodes
    .flatMap((node) => (node.state === 'alive' ? node.partitions : []))
    .some(({ plannedMode, effectiveMode, replayStatus }) =>
      [plannedMode, effectiveMode, replayStatus].includes('unknown'),
    )
