import type { Guard } from './guard.ts'
import type { Objects } from './objects.ts'
import { type PodEntry, type State, withApproval, withUpdates } from './state.ts'
import { changeState, readOtherStates } from './state-store.ts'

/**
 * Records an approval, unless any guard of the namespace has approved a pod since `read`. Kubernetes cannot change two ConfigMaps at once, so
 * each guard writes its own first, and then reads the others. Of two guards that do so at the same time, at least one sees the other.
 * @returns whether the approval stands.
 * @throws PreflightError like `changeState`. The pod may then count as down until its unused approval expires.
 */
export const approveIfUnchanged = async (
  guard: Guard,
  entry: PodEntry,
  read: Pick<Objects, 'state' | 'otherStates'>,
  signal: AbortSignal,
): Promise<boolean> => {
  const announce = (state: State): State | null =>
    state.sequence === read.state.sequence ? withApproval(state, { ...entry, isPending: true }) : null
  if (!(await changeState(guard, announce, signal))) return false
  const others = await readOtherStates(guard, signal)
  const stands = [...others].every(
    ([name, { sequence }]) => sequence === (read.otherStates.get(name)?.sequence ?? 0),
  )
  // The API server may still act on an earlier approval of this pod.
  const earlier = read.state.approvals.find(({ pod }) => pod === entry.pod) ?? null
  const approvals = [[entry, stands ? entry : earlier] as const]
  await changeState(guard, (state) => withUpdates(state, { approvals, waiting: [] }), signal)
  return stands
}
