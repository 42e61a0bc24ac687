import { type ActionText, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  notReadyText,
  operatorResourceOf,
  stepsToInspect,
  stepToDescribe,
} from '@restate-preflight/core/helpers'
import type { Deployment, Instant } from '@restate-preflight/core/model'

/** What may hold up a registration, and where to look. */
export interface AwaitedRollout {
  readonly notes: readonly string[]
  readonly steps: readonly ActionText[]
  /** Set if Restate has refused the version of the awaited RestateDeployment. The time since which that is not Ready. */
  readonly refusedSince?: Instant
}

const maxResources = 3

/** `current` is the deployment that the release should replace. Without one, any RestateDeployment can be the awaited one. */
export const awaitedRollout = (
  snapshot: Snapshot,
  current: Deployment | undefined,
  isNamed: boolean,
): AwaitedRollout => {
  const own = current && operatorResourceOf(current)
  const isAny = !isNamed || current === undefined
  const unready = (valueOf(snapshot, facts.pods)?.operator?.resources ?? [])
    .filter(({ state }) => state !== 'ready')
    .filter(
      ({ kind, name, namespace }) =>
        isAny ||
        (own !== undefined &&
          (kind === 'RestateCluster' || (name === own.name && namespace === own.namespace))),
    )
    .slice(0, maxResources)
  const notes = unready.map(notReadyText)
  const refused = unready.find(({ state, reason }) => state === 'failed' && reason === 'AdminCallRejected')
  if (refused !== undefined && !isAny) {
    const fix = `Correct what Restate has refused, and apply the RestateDeployment ${refused.name} again. Or revert it.`
    return { notes, steps: [fix], refusedSince: refused.since }
  }
  const steps: ActionText[] = []
  if (unready[0] !== undefined) steps.push(...stepsToInspect(unready[0]))
  else if (own !== undefined) steps.push(stepToDescribe(own))
  steps.push(
    own === undefined
      ? 'Check the rollout. If it keeps its address, Restate ignores a registration without --force. If no handler has changed, you can use --since without --wait instead.'
      : 'If you have reverted the RestateDeployment, also change an annotation of its pods, so that it gets a new address.',
  )
  return { notes, steps }
}
