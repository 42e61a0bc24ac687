/**
 * What a cluster controller with 1.8.2 waits for, unlike older ones. Source: `requires_reconfiguration`, `select_leader_after_catch_up` and
 * `gate_reconfiguration_completion` in `crates/admin/src/cluster_controller/service/scheduler.rs` of v1.8.2.
 * @packageDocumentation
 */

import { durations } from './durations.ts'
import { controller } from './questions.ts'
import type { ClusterModel } from './state.ts'

/** The workers that are away and still keep their replicas, with the time for which they do. */
export const listGracePeriods = (model: ClusterModel): ReadonlyMap<number, number> =>
  new Map(
    (isPatient(model) ? model.nodes : []).flatMap(({ id, awaySince, isDraining }) => {
      const leftMs = (awaySince ?? -Infinity) + durations.gracePeriod - model.now
      return id === null || isDraining || leftMs <= 0 ? [] : [[id, leftMs]]
    }),
  )

/** How much longer a working leader stays, if its successor has been catching up since this time. */
export const remainingHandoverMs = (model: ClusterModel, since: number): number =>
  isPatient(model) ? Math.max(since + durations.handover - model.now, 0) : 0

const isPatient = (model: ClusterModel): boolean => controller(model)?.version === '1.8.2'
