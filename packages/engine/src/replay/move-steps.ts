import { type ActionText, agree, counted, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { invokedStatuses, stepsToMove } from '@restate-preflight/core/helpers'
import type { PinnedCall } from '@restate-preflight/core/host'

/** Above this number, a query is shorter than the IDs. */
const maxIds = 10

/**
 * The commands that move exactly the calls that fit from a deployment to the latest one of their service. Only the user knows whether that
 * one runs the code of the copy. `open` is the number of selected calls.
 */
export const moveSteps = (
  snapshot: Snapshot,
  deployment: string,
  fitting: readonly PinnedCall[],
  open: number,
): readonly ActionText[] => {
  const latest = new Map(valueOf(snapshot, facts.services)?.map((one) => [one.name, one.deployment]))
  const byTarget = Map.groupBy(fitting, ({ service }) => latest.get(service) ?? deployment)
  const steps = [...byTarget].flatMap(([target, calls]): readonly ActionText[] => {
    if (target === deployment)
      return ['To move the calls that fit, register this code at a new address, and replay them again.']
    const purpose = (what: string) => `If ${target} runs this code, move the ${what} there`
    if (fitting.length === open && calls.length > maxIds) {
      const places = [...new Set(calls.map(({ service }) => service))].map((service) => ({
        service,
        deployment,
      }))
      return stepsToMove(purpose(counted(calls.length, 'call')), { places }, target)
    }
    return [false, true].flatMap((isInvoked) => {
      const ids = calls.filter((call) => call.isInvoked === isInvoked).map(({ id }) => id)
      const what = `${counted(ids.length, isInvoked ? 'running call' : 'suspended or paused call')} that ${agree(ids.length, 'fits', 'fit')}`
      const statuses = isInvoked ? invokedStatuses : (['suspended', 'paused'] as const)
      return ids.length === 0 ? [] : stepsToMove(purpose(what), { ids, statuses }, target)
    })
  })
  const pauses = [...byTarget].some(
    ([target, calls]) => target !== deployment && calls.some(({ isInvoked }) => isInvoked),
  )
  return pauses
    ? [
        ...steps,
        'A running call may only pause when its step has ended. Replay again to find calls that have not moved.',
      ]
    : steps
}
