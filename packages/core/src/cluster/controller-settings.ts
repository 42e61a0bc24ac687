import type { NodesConfiguration, NodeSettings } from '../model/index.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import { restateDurationMs } from '../words/quantities.ts'

/** What the cluster controller waits for. Admin nodes report these settings since Restate 1.8.2, and older ones wait for neither. */
export interface ControllerPatience {
  /** How long replicas stay on a node that is down, in milliseconds. */
  readonly gracePeriodMs: number
  /** Whether a working leader stays until its successor has caught up with the log, which can take minutes. */
  readonly defersHandover: boolean
}

/** The most patient of the admin nodes among these settings, because any of them can be the controller. */
export const findControllerPatience = (
  { nodes }: NodesConfiguration,
  settings: ReadonlyMap<string, NodeSettings>,
): ControllerPatience => {
  const ofAdmins = nodes
    .filter(({ roles }) => roles.includes('admin'))
    .flatMap(({ id }) => settings.get(nodeKey(id)) ?? [])
  const periods = ofAdmins.map(
    (own) => restateDurationMs(own['admin.reconfiguration-grace-period'] ?? '0') || 0,
  )
  return {
    gracePeriodMs: Math.max(0, ...periods),
    defersHandover: ofAdmins.some((own) => own['admin.leader-handover-policy'] === 'catch-up-time'),
  }
}
