/** Whether the metadata is stored outside of the cluster, in etcd or an object store. False if the roles of a node are unknown. */
export const hasExternalMetadataStore = ({
  nodes,
  hasMovedOut = false,
}: {
  /** As in the node configuration. */
  readonly hasMovedOut?: boolean
  readonly nodes: readonly { readonly roles: readonly string[] }[]
}): boolean =>
  hasMovedOut ||
  (nodes.length > 0 && nodes.every(({ roles }) => roles.length > 0 && !roles.includes('metadata-server')))

/** The reason for skipping checks of the metadata servers. */
export const externalMetadataStore = 'the metadata is stored outside of the cluster'
