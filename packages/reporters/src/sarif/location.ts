import type { Finding } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'
import { nameClusterNodes } from '../node-names.ts'

const maxTargets = 100

/**
 * The location of a finding. Nodes, partitions and logs are logical locations. GitHub rejects results without a file, so a path
 * represents the cluster: `restate-cluster/NAME`. The file does not need to exist. See
 * docs/adr/0010-a-path-stands-for-the-cluster.md.
 */
export const locationOf = ({ targets }: Finding, { cluster, run }: Pick<Report, 'cluster' | 'run'>) => ({
  physicalLocation: {
    artifactLocation: {
      uri: `restate-cluster/${encodeURIComponent(clusterPart({ cluster, run }).toWellFormed())}`,
    },
    region: { startLine: 1, startColumn: 1, endLine: 1, endColumn: 1 },
  },
  logicalLocations: targets.slice(0, maxTargets).map(({ kind, id }) => ({
    name: kind === 'node' ? nameClusterNodes({ cluster })(id) : id,
    kind,
    fullyQualifiedName: [clusterPart({ cluster, run }), kind, id].join('/'),
  })),
})

/**
 * The name in the configuration, or else the cluster's own, which can be the same for several clusters. The Admin API shows no name, so
 * its URL stands in. If nothing answers, the results are kept apart, because GitHub would close the alerts that are missing in them.
 */
export const clusterPart = ({ cluster, run }: Pick<Report, 'cluster' | 'run'>): string => {
  const own = cluster.name ?? (cluster.lifecycle.state === 'not-examined' ? run.adminUrl : undefined)
  return own === undefined ? 'unknown' : (run.cluster ?? own)
}
