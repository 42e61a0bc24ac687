/**
 * The newest view that an admin node has of the cluster.
 * @packageDocumentation
 */

import { freshViews } from './fresh-views.ts'
import type { ClusterStateView } from '../model/index.ts'

/**
 * The most recent of the views of admin nodes; undefined if none is younger than `maxAgeMs`. Pass an age to judge the present. Without one,
 * the result is the last that is known, which suits a description or a comparison of two snapshots.
 */
export const newestView = (
  views: ReadonlyMap<string, ClusterStateView>,
  maxAgeMs = Infinity,
): ClusterStateView | undefined =>
  [...freshViews(views, maxAgeMs).values()].toSorted(
    (a, b) => (a.refreshedAgoMs ?? 0) - (b.refreshedAgoMs ?? 0),
  )[0]
