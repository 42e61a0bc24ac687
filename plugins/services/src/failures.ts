import { type CheckContext, clusterSubject, facts } from '@restate-preflight/core'
import { type HandlerOutage, lastingHandlerOutages } from '@restate-preflight/core/host'
import type { Deployment, FailingCalls, Service } from '@restate-preflight/core/model'
import { countOf, handlerOf, serviceNamed } from './calls.ts'

/** The facts of checks about failing calls. */
export const failureFacts = {
  failing: facts.failingCalls,
  deployments: facts.deployments,
  services: facts.services,
  invocations: facts.invocations,
  outcomes: facts.outcomes,
} as const

interface Registry {
  readonly deployments: readonly Deployment[]
  readonly services: readonly Service[]
}

/** Why calls fail. Each cause has its own check, so that no call is reported twice. */
export type Cause = 'deployment-removed' | 'handler-removed' | 'unreachable' | 'other'

export const causeOf = (calls: FailingCalls, { deployments, services }: Registry): Cause => {
  if (calls.deployment === null && handlerOf(services, calls) === undefined) return 'handler-removed'
  if (calls.deployment !== null && !deployments.some(({ id }) => id === calls.deployment))
    return 'deployment-removed'
  // Paused calls are not tried, so they do not show whether the deployment is back.
  return calls.code === 'RT0010' && calls.status === 'retrying' ? 'unreachable' : 'other'
}

/** The ID of the deployment that Restate sends these calls to. */
export const deploymentOf = (calls: FailingCalls, services: readonly Service[]): string =>
  calls.deployment ?? serviceNamed(services, calls.service)?.deployment ?? ''

/** These calls, and those that wait for their keys. */
export const waitingCount = (all: readonly FailingCalls[], services: readonly Service[]): number =>
  all.reduce(
    (sum, calls) => sum + (handlerOf(services, calls)?.kind === 'shared' ? 0 : calls.queued),
    countOf(all),
  )

/** The error of the largest group: `RT0012, unexpected http status code: 404 Not Found`. */
export const errorOf = (all: readonly FailingCalls[]): string => {
  const [{ code, reason } = { code: null, reason: null }] = all
    .filter((calls) => calls.reason !== null)
    .sort((a, b) => b.count - a.count)
  if (reason === null) return 'none, paused by an operator'
  return `${code === null ? '' : `${code}, `}${reason.replace(/[\s.:]+$/, '')}`
}

/** The outages of handlers that count. The check is unknown without their facts; only snapshots of older versions may lack the outcomes. */
export const outagesOf = ({ lifecycle, look, read, unknown }: FailureContext): readonly HandlerOutage[] => {
  for (const name of ['failing', 'deployments', 'services', 'invocations'] as const)
    read(name, clusterSubject)
  const outcomes = look('outcomes')
  if (outcomes.status === 'unavailable' && !['RP6003', 'RP1210'].includes(outcomes.error.code))
    unknown(outcomes.error)
  return lastingHandlerOutages(lifecycle.outages)
}

type FailureContext = Pick<CheckContext<typeof failureFacts>, 'lifecycle' | 'look' | 'read' | 'unknown'>
