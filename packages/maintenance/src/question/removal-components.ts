import {
  assuming,
  type ClusterParts,
  type Component,
  componentsOf,
  counted,
  majority,
} from '@restate-preflight/core'
import type { Log } from '@restate-preflight/core/model'
import { nodesetOf } from '@restate-preflight/core/host'

/**
 * What must work during a removal. Its steps move partitions and logs. For that, the other metadata servers and log servers need a quorum, even
 * if the nodes that leave are already down.
 */
export const componentsForRemoval = (
  parts: ClusterParts,
  leaving: ReadonlySet<number>,
): readonly Component[] => {
  const services = componentsOf(withNewSegments(parts, leaving))
    .filter(({ subsystem }) => subsystem !== 'partitions')
    .map((service) => (service.subsystem === 'metadata' ? smallerStore(service, leaving) : service))
  return assuming(services, leaving, 'ready')
}

/**
 * The metadata store without the members that leave. restatectl removes them one by one, and each removal needs a majority of the members that are
 * left. So the others must be a majority even if those that run are removed before those that are down.
 */
const smallerStore = (store: Component, leaving: ReadonlySet<number>): Component => {
  const staying = [...store.nodes.keys()].filter((id) => !leaving.has(id))
  const running = [...leaving].filter((id) => store.nodes.get(id) === 'ready').length
  const needed = majority(store.nodes.size - running)
  return {
    ...store,
    fails: (nodes) => {
      const up = staying.filter((id) => nodes.has(id)).length
      return up >= needed
        ? null
        : {
            kind: 'no-quorum',
            detail: `${counted(up, 'server')} left running, ${needed} needed during the removal`,
          }
    },
  }
}

/**
 * The cluster while its logs need new segments without the nodes that leave. Restate also selects log servers that are down for them, and cannot
 * write until enough are back. Without logs if the nodes do not store any.
 */
const withNewSegments = (parts: ClusterParts, leaving: ReadonlySet<number>): ClusterParts => {
  const { configuration, logs } = parts
  const storesLogs =
    configuration.nodes.some(({ id, storageState }) => leaving.has(id) && storageState === 'read-write') ||
    logs.logs.some(({ chain }) => nodesetOf(chain.at(-1)?.loglet).some((id) => leaving.has(id)))
  return {
    ...parts,
    configuration: {
      ...configuration,
      nodes: configuration.nodes.map((node) =>
        leaving.has(node.id) ? { ...node, storageState: 'read-only' } : node,
      ),
    },
    logs: { ...logs, logs: storesLogs ? logs.logs.map(sealed) : [] },
  }
}

const sealed = (log: Log): Log => {
  const tail = log.chain.at(-1)
  if (tail === undefined || tail.loglet.kind === 'sealed') return log
  return {
    ...log,
    chain: [...log.chain, { ...tail, loglet: { kind: 'sealed', permanent: false, params: null } }],
  }
}
