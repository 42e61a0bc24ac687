import type { ActionText } from '@restate-preflight/core'
import {
  defaultOutageLimit,
  type HandlerOutage,
  planRollback,
  stepsToGoBack,
  stepsToRepair,
} from '@restate-preflight/core/helpers'
import type { CallPosition } from '@restate-preflight/core/model'
import type { FailureFacts } from '../../failures.ts'
import { asOptional } from '../../steps.ts'

/** The rollback for outages of one service that began with its latest deployment. */
export const stepsToRollBack = (
  outages: readonly HandlerOutage[],
  { deployments, services, failing }: FailureFacts,
  version: string | undefined,
): readonly ActionText[] => {
  const deployment = deployments.find(({ id }) => id === outages[0]?.deployment)
  if (deployment === undefined) return []
  const seen = failing.filter(
    (calls) =>
      calls.reason !== null &&
      (calls.deployment ?? deployment.id) === deployment.id &&
      outages.some(
        ({ service, handler }) =>
          service === calls.service && (handler === calls.handler || calls.queued > 0),
      ),
  )
  const lateAt = (...kinds: readonly CallPosition['kind'][]) => {
    const late = outages.filter(
      ({ because, position }) => because === 'unmoved' && kinds.some((kind) => kind === position?.kind),
    )
    const idleSeconds = Math.max(
      defaultOutageLimit.seconds,
      ...late.map(({ lateSeconds = 0 }) => lateSeconds),
    )
    return late.length === 0 ? null : { handlers: late, idleSeconds }
  }
  const rollback = planRollback({
    deployment,
    deployments,
    services,
    version,
    hasWorked: true,
    hasMismatch: seen.some(({ code }) => code === 'RT0016'),
    failing: seen,
    hanging: lateAt('step', 'code'),
    waiting: lateAt('timer', 'signal', 'call'),
  })
  const repair = stepsToRepair(
    rollback.way === 'any-address' ? { ...rollback, way: 'same-address' } : rollback,
    seen,
  )
  // After the registration, the repair is the main step of the next finding.
  return [
    ...stepsToGoBack(rollback),
    ...(repair.length === 0 ? [] : ['Then check again, for the calls that are left.']),
    ...asOptional(repair),
  ]
}
