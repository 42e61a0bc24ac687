import { errorRecord, nodeNames, type ErrorRecord, type NameOf } from '@restate-preflight/core'
import { isGatewayFailure } from '@restate-preflight/core/helpers'
import type { NodeView } from '@restate-preflight/core/model'
import { errorCatalogue, errorGroups, isErrorCode } from '@restate-preflight/core/host'
import { rpcs, toClusterStateView } from '@restate-preflight/wire'
import type { SnapshotMember, SnapshotMembers } from './members.ts'
import { mapReply } from '../transport/reply.ts'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'

/**
 * The registered nodes that only this machine cannot reach, by key, with the error. An admin node must have contacted such a node
 * after the connection from here failed, because an older view can show a node as alive that has died since. Admin nodes poll all
 * nodes every 1.5 s, so one of them is asked again when its next view is due. A node that accepts connections but does not answer is
 * not included, because it hangs.
 */
export const findOutOfReach = async (
  { context, largeCall }: Pick<Collection, 'context' | 'largeCall'>,
  { members, own, ofOthers }: Pick<SnapshotMembers, 'members' | 'own' | 'ofOthers'>,
): Promise<ReadonlyMap<string, ErrorRecord>> => {
  const unreached = members.flatMap((member) => unreachedOf(member, ofOthers))
  const nameOf = nodeNames(members.map(({ entry }) => entry))
  /** Admin nodes that no longer answer. */
  const silent = new Set<Contact>()
  for (let waitedMs = 0; ;) {
    const views = own.flatMap(viewOf)
    const witnesses = unreached.map((node) => [node, witnessOf(node, views)] as const)
    const [next] = views
      .filter(({ admin }) => !silent.has(admin))
      .toSorted((a, b) => b.refreshedAgoMs - a.refreshedAgoMs)
    const isOpen = witnesses.some(([, witness]) => witness === 'pending')
    if (!isOpen || next === undefined || waitedMs >= maxWaitMs || context.signal.aborted) {
      return new Map(
        witnesses.flatMap(([node, witness]) =>
          witness === 'pending' || witness === null ? [] : [[node.key, errorOf(node, witness, nameOf)]],
        ),
      )
    }
    const dueMs = refreshMs - next.refreshedAgoMs
    const ms = dueMs > 0 ? dueMs + marginMs : overdueMs
    await context.sleep(ms, context.signal)
    const askedMs = context.now().getTime()
    const reply = await next.admin.session.call(rpcs.getClusterState, {}, largeCall)
    waitedMs += ms + context.now().getTime() - askedMs
    if (reply.ok) next.admin.replies.clusterState = mapReply(reply, toClusterStateView)
    else silent.add(next.admin)
  }
}

/** How often admin nodes refresh their view. If a node hangs, they wait for it, and the view can be 6 s old. */
const refreshMs = 1_500
const maxWaitMs = 8_000
/** Time to build and send a view. */
const marginMs = 100
/** Time before an admin node with an overdue view is asked again. */
const overdueMs = 500
/** Restate itself does not trust older views. */
const freshMs = 10_000

interface Unreached {
  readonly key: string
  readonly id: number
  readonly error: ErrorRecord
  /** When the connection failed. */
  readonly failedAtMs: number
}

/** Undefined for a node that answers, hangs or was not asked. */
const unreachedOf = (
  { entry, contact, advertised, registered }: SnapshotMember,
  ofOthers: SnapshotMembers['ofOthers'],
): readonly Unreached[] => {
  const taken = advertised === null ? undefined : ofOthers.get(advertised)
  const there = advertised?.replies.ident
  // From this machine, the address leads to another cluster. For the other nodes, it may lead to the node.
  if (contact === null && registered !== null && taken !== undefined && there?.ok === true)
    return [{ key: entry.key, id: registered.id, error: taken, failedAtMs: Date.parse(there.readAt) }]
  const ident = contact?.replies.ident
  if (registered === null || ident?.ok !== false || !isUnconnected(ident.error)) return []
  const { error, gaveUpAt } = ident
  return [{ key: entry.key, id: registered.id, error, failedAtMs: Date.parse(gaveUpAt) }]
}

/**
 * The host is unknown, unreachable or refuses the connection, or another service listens on the port. A failure of Kubernetes is not
 * included: every pod should be reachable through it, so the checks of the node stay unknown, and are not skipped.
 */
export const isUnconnected = (error: ErrorRecord): boolean =>
  error.code.startsWith(errorGroups.network) && !isGatewayFailure(error)

interface View {
  readonly admin: Contact
  readonly refreshedAgoMs: number
  /** In local time. By then, each node had answered, or the admin node had given up on it. */
  readonly madeAtMs: number
  readonly nodes: readonly NodeView[]
}

const viewOf = (admin: Contact): readonly View[] => {
  const reply = admin.replies.clusterState
  if (reply?.ok !== true) return []
  const { refreshedAgoMs, nodes } = reply.value
  if (refreshedAgoMs === null || refreshedAgoMs >= freshMs) return []
  return [{ admin, refreshedAgoMs, nodes, madeAtMs: Date.parse(reply.askedAt) - refreshedAgoMs }]
}

/**
 * The admin node that has contacted the node since; `pending` if one still may, null if the node is down or unknown to all admin
 * nodes.
 */
const witnessOf = ({ id, failedAtMs }: Unreached, views: readonly View[]): Contact | 'pending' | null => {
  const seen = views.flatMap((view) =>
    view.nodes.filter((node) => node.id === id).map((node) => ({ ...view, node })),
  )
  // If the process started after the connection failed, the node was down at that time and may be reachable now.
  const wasDown = seen.some(
    ({ node, madeAtMs }) =>
      node.state === 'dead' || madeAtMs - node.uptimeSeconds * 1_000 > failedAtMs - startMs,
  )
  if (seen.length === 0 || wasDown) return null
  return seen.find(({ madeAtMs }) => madeAtMs > failedAtMs)?.admin ?? 'pending'
}

/** Time from the start of a process until it listens. */
const startMs = 1_000

const errorOf = ({ key, error }: Unreached, { replies: { ident } }: Contact, nameOf: NameOf): ErrorRecord => {
  const admin =
    ident?.ok === true && ident.value.nodeId !== null ? nameOf(ident.value.nodeId.id) : 'an admin node'
  const known = isErrorCode(error.code) ? errorCatalogue[error.code] : undefined
  const isKubernetes = error.code.startsWith(errorGroups.kubernetes)
  const reason = isKubernetes ? error.message : (known?.title ?? error.message)
  // Another network would not help if TLS fails, or if Kubernetes has lost the machine.
  const fix = isKubernetes || error.code.startsWith(errorGroups.tls) ? known?.fix[0] : undefined
  return errorRecord('RP6006', {
    target: key,
    message: `this machine cannot reach ${nameOf(key)} (${reason}), but ${admin} reports it as alive`,
    layers: error.layers,
    ...(error.failedLayer === undefined ? {} : { failedLayer: error.failedLayer }),
    ...(fix === undefined ? {} : { fix }),
  })
}
