import {
  type ActionText,
  agree,
  counted,
  facts,
  preflight,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import { invokedStatuses, stepsToMove } from '@restate-preflight/core/helpers'
import type { PinnedCall } from '@restate-preflight/core/host'

interface ReplayedDeployment {
  readonly snapshot: Snapshot
  readonly deployment: string
  /** The arguments that repeat the replay, without those that select calls. */
  readonly repeatWith: readonly string[]
}

/**
 * The commands that move exactly the calls that fit from a deployment to the latest one of their service. Only the user knows whether that
 * one runs the code of the copy. The calls are replayed again, because they may have added steps.
 */
export const moveSteps = (
  { snapshot, deployment, repeatWith }: ReplayedDeployment,
  fitting: readonly PinnedCall[],
): readonly ActionText[] => {
  const latest = new Map(valueOf(snapshot, facts.services)?.map((one) => [one.name, one.deployment]))
  const byTarget = Map.groupBy(fitting, ({ service }) => latest.get(service) ?? deployment)
  const steps = [...byTarget].flatMap(([target, calls]): readonly ActionText[] => {
    if (target === deployment)
      return ['To move the calls that fit, register this code at a new address, and replay them again.']
    const services = [...new Set(calls.map(({ service }) => service))].sort().join()
    const listedBy = preflight(
      'replay',
      ...repeatWith,
      '--deployment',
      deployment,
      '--service',
      services,
      '--ids',
    )
    const statuses = [...new Set(calls.flatMap(({ isInvoked }) => (isInvoked ? invokedStatuses : resting)))]
    return stepsToMove(
      `If ${target} runs this code, move the ${counted(calls.length, 'call')} that ${agree(calls.length, 'fits', 'fit')} there`,
      { ...(calls.length === 1 ? { ids: calls.map(({ id }) => id) } : { listedBy }), statuses },
      target,
    )
  })
  const pauses = [...byTarget].some(
    ([target, calls]) => target !== deployment && calls.some(({ isInvoked }) => isInvoked),
  )
  const isRegistered = valueOf(snapshot, facts.deployments)?.some(({ id }) => id === deployment) === true
  const moves = [...byTarget.keys()].some((target) => target !== deployment)
  return [
    ...(moves && isRegistered ? [stepToWait(deployment)] : []),
    ...steps,
    ...(pauses ? [noteOnLatePause] : []),
  ]
}

/** A journal that fits does not prove that its steps mean the same, so this comes before any move. */
const stepToWait = (deployment: string): ActionText => ({
  text: 'It is safest to let calls end on their own code. Wait for them:',
  command: preflight('can-i', 'remove', 'deployment', deployment, '--wait', '1h'),
})

const noteOnLatePause =
  'A running call may only pause when its step has ended. Replay again to find calls that have not moved.'

const resting = ['suspended', 'paused'] as const
