import { bootstrapping } from './cluster/bootstrapping.ts'
import { degraded } from './cluster/degraded.ts'
import { forming } from './cluster/forming.ts'
import { metadataUnavailable } from './cluster/metadata-unavailable.ts'
import { noContact } from './cluster/no-contact.ts'
import { notExamined } from './cluster/not-examined.ts'
import { provisioning } from './cluster/provisioning.ts'
import { reconfiguring } from './cluster/reconfiguring.ts'
import { serving } from './cluster/serving.ts'
import { split } from './cluster/split.ts'
import { unprovisioned } from './cluster/unprovisioned.ts'
import type { ClusterStateDefinition } from './definition.ts'
import type { ClusterState, Stage } from '../model/state.ts'
import { canFollow } from './transition.ts'

/**
 * The states of a cluster in the order in which they are tested. The first one that applies is the state of the cluster, and the last
 * one always applies. docs/explanation/lifecycle.md explains why `degraded` comes before `reconfiguring`.
 */
export const clusterStateTable: readonly ClusterStateDefinition[] = [
  notExamined,
  noContact,
  split,
  unprovisioned,
  provisioning,
  metadataUnavailable,
  forming,
  bootstrapping,
  degraded,
  reconfiguring,
  serving,
]

/** Whether a cluster in the state `before` can later be in the state `after`. `reached` is from `facts.earlierSnapshot`. */
export const clusterCanBecome = (before: ClusterState, after: ClusterState, reached?: Stage): boolean =>
  canFollow(clusterStateTable, before, after, reached)
