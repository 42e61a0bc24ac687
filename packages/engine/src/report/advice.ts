import type { ErrorRecord, Lifecycle, Snapshot } from '@restate-preflight/core'
import { actionsFor } from '@restate-preflight/core/host'

/** Adds the steps to fix an error, depending on the state of the cluster and the affected node. */
export const adviceIn = (
  snapshot: Pick<Snapshot, 'nodes'>,
  lifecycle: Pick<Lifecycle, 'state' | 'nodes'>,
): ((error: ErrorRecord) => ErrorRecord) => {
  const keys = new Map(
    snapshot.nodes.flatMap(({ key, address }) => [[address, key] as const, [key, key] as const]),
  )
  return (error) => {
    const key = error.target === null ? undefined : keys.get(error.target)
    const node = key === undefined ? undefined : lifecycle.nodes.get(key)?.state
    return { ...error, actions: actionsFor(error, { cluster: lifecycle.state, node }) }
  }
}
