interface Asked {
  readonly run: { readonly adminUrl: string | null }
  readonly cluster: { readonly versions: readonly string[] }
}

/** The line that names the cluster of an answer about deployments; none if its Admin API is not known. */
export const clusterLine = ({ run, cluster }: Asked): readonly string[] =>
  run.adminUrl === null
    ? []
    : [[`Cluster: ${run.adminUrl}`, ...cluster.versions.map((version) => `Restate ${version}`)].join(' · ')]
