/**
 * The views of admin nodes that are recent enough to use.
 * @packageDocumentation
 */

import type { ClusterStateView } from '../model/index.ts'
import type { OptionSchema } from '../checks/option.ts'

/** The option of all checks that use the views of admin nodes. */
export const freshness = {
  maxAgeMs: {
    type: 'integer',
    default: 10_000,
    minimum: 2_000,
    maximum: 600_000,
    summary:
      'age in milliseconds after which the cluster view of an admin node is ignored; admin nodes refresh it every 1500 ms, and Restate ignores it after 10 s',
  },
} as const satisfies OptionSchema

/** The views that are recent enough, by admin node. */
export const freshViews = (
  views: ReadonlyMap<string, ClusterStateView>,
  maxAgeMs: number,
): ReadonlyMap<string, ClusterStateView> =>
  new Map([...views].filter(([, { refreshedAgoMs }]) => refreshedAgoMs !== null && refreshedAgoMs < maxAgeMs))
