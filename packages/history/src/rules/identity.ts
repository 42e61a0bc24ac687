import { identifyingAddress } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'

/** What identifies a cluster in a run. */
export interface Identity {
  /** The name in the configuration. */
  readonly name: string | null
  readonly fingerprint: string | null
  /** The first address that was given, or the context and namespace in Kubernetes. */
  readonly address: string | null
  /** The name that the cluster has in Restate. */
  readonly label?: string | null
}

/** The identity of a run. If nothing answers, only the name in the configuration and the address are known. */
export const identityOf = ({ run, cluster }: Report): Identity => ({
  name: run.cluster,
  fingerprint: cluster.fingerprint,
  address: identifyingAddress(run),
  label: cluster.name,
})

/**
 * The recorded cluster that a run belongs to. `recorded` has the last created first. The name comes first, because the fingerprint changes if
 * a cluster is provisioned again. For the same reason, an unknown fingerprint at a known address continues the history of that address,
 * unless Restate calls the cluster differently. Otherwise, the loss of all state would look like a new, healthy cluster.
 */
export const matchOf = <Recorded extends Identity>(
  recorded: readonly Recorded[],
  { name, fingerprint, address, label = null }: Identity,
): Recorded | undefined => {
  const possible = recorded.filter((one) => one.name === null || name === null)
  const canBeSame = (one: Recorded) =>
    fingerprint === null || (one.name === null && (label === null || (one.label ?? label) === label))
  return (
    recorded.find((one) => name !== null && one.name === name) ??
    possible.find((one) => fingerprint !== null && one.fingerprint === fingerprint) ??
    possible.find((one) => address !== null && one.address === address && canBeSame(one))
  )
}
