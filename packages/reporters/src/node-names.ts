import { derived, nodeNames, type NameOf, compareText } from '@restate-preflight/core'
import type { StatusReport } from '@restate-preflight/engine'

interface NodeOfReport {
  readonly id: string
  readonly name: string | null
}

/** Node names for people, `n1 (N2)`, from the nodes in a report. */
export const namesOf = derived((nodes: readonly NodeOfReport[]): NameOf =>
  nodeNames(nodes.map(({ id, name }) => ({ key: id, name }))),
)

/** Node names for people, from the nodes of the cluster. */
export const nameClusterNodes = ({ cluster }: Pick<StatusReport, 'cluster'>): NameOf => namesOf(cluster.nodes)

/** Nodes in the order for people: by name, and those without a name last. In JSON, they are sorted by ID. */
export const sortedByName = <Node extends NodeOfReport>(nodes: readonly Node[]): readonly Node[] =>
  nodes.toSorted(
    (a, b) => Number(a.name === null) - Number(b.name === null) || compareText(a.name ?? '', b.name ?? ''),
  )

/** Replaces IDs by names in the data about the metadata store, for tables and sentences. */
export const withNamedServers = <R extends StatusReport>(report: R): R => {
  const name = nameClusterNodes(report)
  const { metadata, store } = report.cluster
  return {
    ...report,
    cluster: {
      ...report.cluster,
      metadata: metadata && {
        ...metadata,
        members: metadata.members.map(name).sort(compareText),
        leader: metadata.leader && name(metadata.leader),
        missing: metadata.missing.map(name).sort(compareText),
        servers: metadata.servers
          .map((server) => ({
            ...server,
            node: name(server.node),
            leader: server.leader && name(server.leader),
          }))
          .sort((a, b) => compareText(a.node, b.node)),
      },
      store: store && {
        ...store,
        members: (store.members ?? [])
          .map((member) => ({ ...member, node: name(member.node) }))
          .sort((a, b) => compareText(a.node, b.node)),
        nodes: store.nodes
          .map((access) => ({ ...access, node: name(access.node) }))
          .sort((a, b) => compareText(a.node, b.node)),
      },
    },
  }
}
