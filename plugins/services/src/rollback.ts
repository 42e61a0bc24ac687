import { type ActionText, type CheckContext, facts } from '@restate-preflight/core'
import {
  defaultOutageLimit,
  type HandlerOutage,
  planRollback,
  stepsToGoBack,
  stepsToRepair,
} from '@restate-preflight/core/helpers'
import type { CallPosition, Calls, FailingCalls } from '@restate-preflight/core/model'
import { beginningOf, servicesOf } from './calls.ts'
import { type FailureFacts, isOnEarlierDeployment } from './failures.ts'
import { asOptional, readServerVersion } from './steps.ts'

/** The facts of a rollback. A check that needs them for nothing else lists them as spared. */
export const rollbackFacts = {
  deployments: facts.deployments,
  services: facts.services,
  api: facts.adminApi,
} as const

/** What a finding shows or explains. */
interface Incident {
  readonly outages: readonly HandlerOutage[]
  /** The calls that cause the outages, if they are known. */
  readonly culprits?: readonly Calls[]
  /** All failing calls, if the steps should also repair those that the release leaves behind. */
  readonly failing?: readonly FailingCalls[]
}

/** What a finding says about the release with which its outages began. */
interface WayBack {
  /** As from `beginningOf`. */
  readonly beginning: string
  /** Empty without such a release. */
  readonly steps: readonly ActionText[]
}

/** Each finding that shows or explains an outage needs the way back, because the report keeps only one of them. */
export const findWayBack = (
  { outages, culprits = [], failing = [] }: Incident,
  { look }: Pick<CheckContext<typeof rollbackFacts>, 'look'>,
): WayBack => {
  const beginning = beginningOf(outages, servicesOf(culprits.length > 0 ? culprits : outages))
  const steps: ActionText[] = []
  const released = new Set(outages.filter(({ release }) => release !== null).map((one) => one.deployment))
  if (released.size === 0) return { beginning, steps }
  const [deployments, services] = [look('deployments'), look('services')]
  if (deployments.status === 'unavailable' || services.status === 'unavailable') return { beginning, steps }
  const known = { deployments: deployments.value, services: services.value, failing }
  // A rollback does not change the code of calls that are pinned to earlier deployments.
  if (culprits.length > 0 && culprits.every((calls) => isOnEarlierDeployment(calls, known)))
    return { beginning, steps }
  for (const id of released) {
    const own = outages.filter(({ deployment }) => deployment === id)
    steps.push(...stepsToRollBack(own, known, readServerVersion(look('api'))))
  }
  return { beginning, steps }
}

/** The rollback for outages that began with one deployment. */
const stepsToRollBack = (
  outages: readonly HandlerOutage[],
  { deployments, services, failing }: Omit<FailureFacts, 'invocations'>,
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
