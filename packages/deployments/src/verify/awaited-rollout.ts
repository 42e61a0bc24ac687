import { type ActionText, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { notReadyText, operatorResourceOf, stepToDescribe } from '@restate-preflight/core/helpers'
import type { Deployment } from '@restate-preflight/core/model'

/** What may hold up a registration, and where to look. */
export interface AwaitedRollout {
  readonly notes: readonly string[]
  readonly steps: readonly ActionText[]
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
  const resource = unready[0] ?? own
  return {
    notes: unready.map(notReadyText),
    steps: [
      ...(resource === undefined ? [] : [stepToDescribe(resource)]),
      own === undefined
        ? 'Check the rollout. If it keeps its address and does not register by force, use --since without --wait.'
        : 'If you have reverted the RestateDeployment, also change an annotation of its pods, so that it gets a new address.',
    ],
  }
}
