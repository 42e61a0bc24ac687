import { kubernetesAddress } from '@restate-preflight/core/host'
import type { KubernetesPlace } from '@restate-preflight/core/model'
import type { Waiver, WaiverSet } from './waiver.ts'

/** What a snapshot or a report shows about its cluster. */
export interface ReadCluster {
  readonly fingerprint: string | null
  /** The name in Restate. */
  readonly name: string | null
  /** As given by the user. Those that nodes advertise are often the same in each environment. */
  readonly addresses: readonly string[]
  readonly adminUrl?: string | undefined
  readonly kubernetes?: KubernetesPlace | undefined
}

/** Marks the waivers that name a configured cluster. Such a name has priority, because environments often share their name in Restate. */
export const selectCluster = (
  set: WaiverSet,
  { cluster, clusterNames }: { readonly cluster: string | null; readonly clusterNames: readonly string[] },
): WaiverSet => {
  if (cluster === null) return set
  const waivers = set.waivers.map((waiver) =>
    waiver.cluster !== null && clusterNames.includes(waiver.cluster)
      ? { ...waiver, isForSelectedCluster: waiver.cluster === cluster }
      : waiver,
  )
  return { ...set, waivers }
}

/** Whether a waiver applies to the cluster that was read. */
export const isForCluster = (waiver: Waiver, read: ReadCluster): boolean => {
  const { cluster, clusterFingerprint, isForSelectedCluster } = waiver
  if (cluster === null) return true
  // A cluster that is created again keeps its configured name, but not its fingerprint.
  if (isForSelectedCluster !== undefined) return isForSelectedCluster
  if (clusterFingerprint !== undefined && read.fingerprint !== null)
    return clusterFingerprint === read.fingerprint
  // The address of a pod or of a port-forward does not identify a cluster.
  const addresses = read.kubernetes
    ? [kubernetesAddress(read.kubernetes)]
    : [...read.addresses, read.adminUrl]
  return [read.fingerprint, read.name, ...addresses].includes(cluster)
}

/** Why a waiver does not apply to this cluster. `read` is the fingerprint of this cluster, if it is known. */
export const describeOtherCluster = (waiver: Waiver, read: string | null = null): string => {
  const { cluster, clusterFingerprint = cluster, isForSelectedCluster } = waiver
  if (isForSelectedCluster === false || clusterFingerprint === cluster || read === null)
    return `it is for the cluster ${cluster}`
  return `it is for the cluster ${cluster} with the fingerprint ${clusterFingerprint}, but this one has ${read}`
}
