import { describeNewerRelease } from '@restate-preflight/core/host'

interface Asked {
  readonly run: { readonly adminUrl: string | null }
  readonly cluster: { readonly versions: readonly string[] }
}

/** The line that names the cluster of an answer about deployments, and one if its version is too new; none if its Admin API is not known. */
export const clusterLine = ({ run, cluster }: Asked): readonly string[] =>
  run.adminUrl === null
    ? []
    : [
        [`Cluster: ${run.adminUrl}`, ...cluster.versions.map((version) => `Restate ${version}`)].join(' · '),
        ...[describeNewerRelease(cluster.versions) ?? []].flat(),
      ]
