import { instantOf } from '@restate-preflight/core/host'
import { readMembership } from '@restate-preflight/maintenance'
import { approvalAfter } from './approvals.ts'
import { annotations, type Guard } from './guard.ts'
import { judge } from './judge.ts'
import { type Objects, readObjects } from './objects.ts'
import { fabricAddressesOf } from './pod-nodes.ts'
import { type PodEntry, type State, type Updates, withUpdates, withWaiting } from './state.ts'
import { changeState, rememberWeakMembers, readState } from './state-store.ts'
import { wantsToDelete } from './stateful-set.ts'

/** What a follow-up has done. */
export interface FollowUp {
  readonly state: State
  /** The pods whose deletion the StatefulSet controller now tries again. */
  readonly retried: readonly string[]
}

/**
 * Forgets approvals that have ended, and makes the StatefulSet controller repeat a denied deletion that would now be allowed. By itself, the
 * controller doubles its pause after each denial, up to 16 minutes. Every replica does this, and only one annotates the pod.
 * @throws PreflightError if Kubernetes cannot be read or written.
 */
export const followUp = async (guard: Guard, signal: AbortSignal): Promise<FollowUp> => {
  const first = await readState(guard, signal)
  if (first.approvals.length + first.waiting.length === 0) return { state: first, retried: [] }
  const objects = await readObjects(guard, signal)
  const waiting: [PodEntry, null][] = []
  const retried: string[] = []
  for (const entry of objects.state.waiting) {
    const result = await retryIfAllowed(guard, entry, objects, signal)
    if (result !== 'denied') waiting.push([entry, null])
    if (result === 'retried') retried.push(entry.pod)
  }
  const updates = { waiting, approvals: await changedApprovals(guard, objects, signal) }
  if (updates.waiting.length + updates.approvals.length > 0)
    await changeState(guard, (state) => withUpdates(state, updates), signal)
  return { state: withUpdates(objects.state, updates), retried }
}

const restoreMs = 5_000
const shortestPauseMs = 2_000
const longestPauseMs = 15_000

/** The pause before the next follow-up. A rollout that is stuck for long must not keep the cluster busy. */
export const pauseAfter = ({ waiting }: State, nowMs: number): number => {
  if (waiting.length === 0) return shortestPauseMs
  const waitedMs = nowMs - Math.max(...waiting.map(({ at }) => Date.parse(at)))
  return Math.min(Math.max(waitedMs / 10, shortestPauseMs), longestPauseMs)
}

const retryIfAllowed = async (
  guard: Guard,
  entry: PodEntry,
  objects: Objects,
  signal: AbortSignal,
): Promise<'retried' | 'denied' | 'not-wanted'> => {
  const { uid, at } = entry
  const { statefulSet, pods } = objects
  const pod = pods.find((one) => one.uid === uid && !one.terminating)
  if (pod === undefined || statefulSet === null || !wantsToDelete(statefulSet, pod.object))
    return 'not-wanted'
  const { outcome, weakMembers } = await judge(
    guard,
    { operation: 'deletion', user: '', pod },
    async () => objects,
    signal,
  )
  await rememberWeakMembers(guard, objects.state, weakMembers, signal)
  if (outcome === 'denied' && guard.settings.mode === 'enforce') return 'denied'
  // Only the replica that removes the entry annotates. Each change of the pod makes the API server repeat an admission that is under way.
  const claim = (state: State) =>
    state.waiting.some((one) => one.uid === uid && one.at === at)
      ? withUpdates(state, { waiting: [[entry, null]], approvals: [] })
      : null
  if (!(await changeState(guard, claim, signal))) return 'not-wanted'
  try {
    await annotate(guard, pod.name, signal)
  } catch (error) {
    await changeState(guard, (state) => withWaiting(state, entry), AbortSignal.timeout(restoreMs))
    throw error
  }
  return 'retried'
}

const annotate = ({ api, settings, clock }: Guard, name: string, signal: AbortSignal): Promise<unknown> =>
  api.request({
    verb: 'patch',
    resource: 'pods',
    namespace: settings.namespace,
    name,
    body: { metadata: { annotations: { [annotations.retryAt]: instantOf(clock.now()) } } },
    signal,
  })

/** Restate is only read if a new pod runs in place of an approved one. */
const changedApprovals = async (
  guard: Guard,
  objects: Objects,
  signal: AbortSignal,
): Promise<Updates['approvals']> => {
  const { settings, clock } = guard
  const { pods, state } = objects
  const hasSuccessor = ({ pod, uid }: PodEntry) =>
    pods.some((one) => one.name === pod && one.uid !== uid && one.running)
  await using source = state.approvals.some(hasSuccessor)
    ? await guard.openCluster(fabricAddressesOf(pods))
    : null
  const membership = source && (await readMembership({ source, clock, signal }))
  return state.approvals
    .map((approval) => [approval, approvalAfter(approval, { ...objects, settings, membership })] as const)
    .filter(([before, after]) => after === null || after.servesAt !== before.servesAt)
}
