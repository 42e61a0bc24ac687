/**
 * Whether a node can do its part in a role, from what it reports and from its state in the cluster.
 * @packageDocumentation
 */

import { isOutOfReach } from '../error/has-code.ts'
import { isSilence } from '../facts/silence.ts'
import type { Fact } from '../facts/fact.ts'
import { isArriving } from '../cluster/states-in.ts'
import type { NodeState } from '../model/state.ts'
import type { Ident, RoleStatus } from '../model/index.ts'
import type { Readiness } from './component.ts'

/** Whether a log server can store records. With `unknown`, a quorum that depends on it is neither reached nor missed. */
export const logServerReadiness = (ident: Fact<Ident>, state: NodeState | undefined): Readiness =>
  readinessInRole(ident, state, logServerStatusOf)

/** Whether a node can do its part in the role whose status `statusOf` reads. */
export const readinessInRole = (
  ident: Fact<Ident>,
  state: NodeState | undefined,
  statusOf: (ident: Ident) => Readiness,
): Readiness => {
  if (ident.status === 'unavailable') {
    // Only this machine cannot reach it. An admin node sees it alive.
    if (isOutOfReach(ident.error)) return 'ready'
    return isSilence(ident.error) ? 'down' : 'unknown'
  }
  const reported = statusOf(ident.value)
  // An isolated node cannot reach the metadata store, but other nodes may still reach it.
  if (state === undefined || state === 'isolated') return reported === 'ready' ? 'unknown' : reported
  if (isArriving(state)) return reported === 'ready' ? 'ready' : 'arriving'
  return state === 'serving' ? reported : 'down'
}

/** What a node reports about its log server. A node that was restarted without the role stays in the nodesets of its logs. */
export const logServerStatusOf = ({ nodeId, roles, logServerStatus }: Ident): Readiness => {
  if (!roles.includes('log-server')) return 'down'
  return nodeId === null ? 'arriving' : roleReadiness(logServerStatus)
}

/** Whether a role with this status can do its part. */
export const roleReadiness = (status: RoleStatus): Readiness => {
  switch (status) {
    case 'ready':
      return 'ready'
    case 'starting-up':
      return 'arriving'
    case 'failsafe':
    case 'stopping':
      return 'down'
    case 'unknown':
      return 'unknown'
  }
}
