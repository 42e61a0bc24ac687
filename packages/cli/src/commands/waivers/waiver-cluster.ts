import { parseAddress, parseAdminUrl } from '@restate-preflight/cluster'
import type { Settings } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { kubernetesAddress } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { noneSelected } from '../../connect/connection.ts'
import { addressInKubernetes } from '../../connect/gateway.ts'
import { withLocalNode } from '../../connect/with-nodes.ts'

/** The fields that limit a waiver to one cluster. */
export interface ClusterFields {
  readonly cluster: string
  readonly clusterFingerprint?: string
}

/**
 * The cluster that `check` would read with these settings: its configured name, or else its address. It does not have to answer.
 * @throws PreflightError RP1007 if there are several clusters, and none is selected.
 */
export const nameSelectedCluster = async (given: Settings): Promise<ClusterFields> => {
  const settings = await withLocalNode(given)
  const [address] = settings.addresses
  if (settings.cluster !== null) return { cluster: settings.cluster }
  if (settings.usesKubernetes) return { cluster: await addressInKubernetes(settings) }
  if (address !== undefined) return { cluster: parseAddress(address).url }
  if (settings.adminUrl !== null) return { cluster: parseAdminUrl(settings.adminUrl).url }
  throw noneSelected('configuration', settings.clusterNames)
}

/**
 * The cluster of a report. `named` is the value of `--cluster`.
 * @throws PreflightError RP1007 if the report is about another configured cluster, or shows no cluster.
 */
export const nameReportedCluster = ({ run, cluster }: Report, named: string | undefined): ClusterFields => {
  const configured = run.cluster ?? named
  if (named !== undefined && named !== configured)
    throw new PreflightError('RP1007', `The report is about the cluster ${configured}, not ${named}.`, {
      fix: 'Remove --cluster, or use a report of that cluster.',
    })
  // Many clusters keep the default name of Restate, so an address tells a reviewer more.
  const address = run.kubernetes ? kubernetesAddress(run.kubernetes) : run.addresses[0]
  const name = configured ?? (address || cluster.name)
  if (name === null)
    throw new PreflightError('RP1007', 'The report does not show its cluster. Name it with --cluster.')
  return { cluster: name, ...(cluster.fingerprint !== null && { clusterFingerprint: cluster.fingerprint }) }
}
