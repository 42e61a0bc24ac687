import { facts } from '@restate-preflight/core'
import type { Deployment, FailingCalls, InvocationCounts, Service } from '@restate-preflight/core/model'
import { countOf, handlerOf, serviceNamed, servicesOf } from './calls.ts'

/** The facts of checks about failing calls. */
export const failureFacts = {
  failing: facts.failingCalls,
  deployments: facts.deployments,
  services: facts.services,
  invocations: facts.invocations,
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

interface Outage {
  /** For how long a service must have had no success. */
  readonly seconds: number
  /** How many calls must have begun to fail since then. */
  readonly calls: number
}

/** The services in which no call has succeeded or suspended for a while, although calls to their latest deployment were tried. */
export const failingCompletely = (
  all: readonly FailingCalls[],
  services: readonly Service[],
  { open, succeeded }: InvocationCounts,
  limits: Outage,
): readonly string[] =>
  servicesOf(all).filter((name) => {
    const sinceSuccess = Math.min(
      ...succeeded.flatMap(({ service, lastSeconds }) => (service === name ? [lastSeconds] : [])),
      ...open.flatMap((calls) =>
        calls.service === name && calls.status === 'suspended' ? [calls.minIdleSeconds] : [],
      ),
    )
    const latest = serviceNamed(services, name)?.deployment
    const failedSince = all
      .filter(
        (calls) =>
          calls.service === name && calls.reason !== null && deploymentOf(calls, services) === latest,
      )
      .flatMap(({ newestSeconds }) => newestSeconds)
      .filter((seconds) => seconds < sinceSuccess)
    return sinceSuccess >= limits.seconds && failedSince.length >= limits.calls
  })
