import { facts } from '@restate-preflight/core'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'

/** A cluster that keeps working without any two of its nodes, because its logs have three copies. */
export const fiveNodes = (): ClusterBuilder =>
  clusterBuilder({ nodes: 5 }).change(facts.logs, (logs) => ({
    ...logs,
    defaultProvider: { kind: 'replicated' as const, replication: { node: 3 }, targetNodesetSize: 0 },
    logs: logs.logs.map((log) => ({
      ...log,
      chain: log.chain.map(({ loglet, ...segment }) => ({
        ...segment,
        loglet: loglet.kind === 'replicated' ? { ...loglet, replication: { node: 3 } } : loglet,
      })),
    })),
  }))
