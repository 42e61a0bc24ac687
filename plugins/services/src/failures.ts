import { type CheckContext, clusterSubject, type ErrorRecord, facts } from '@restate-preflight/core'
import { defaultOutageLimit, wasNotRequested, type HandlerOutage } from '@restate-preflight/core/helpers'
import type {
  Calls,
  Deployment,
  FailingCalls,
  InvocationCounts,
  Service,
} from '@restate-preflight/core/model'
import { countOf, handlerOf, lastingHandlerOutages, serviceNamed } from './calls.ts'

/** The facts of checks about failing calls. */
const failureFacts = {
  failing: facts.failingCalls,
  deployments: facts.deployments,
  services: facts.services,
  invocations: facts.invocations,
  outcomes: facts.outcomes,
} as const

/** The facts of checks whose advice depends on the version of the server, and can end calls. */
export const repairFacts = { ...failureFacts, api: facts.adminApi, children: facts.childCalls } as const

/** Their values, without the outcomes. */
export interface FailureFacts {
  readonly failing: readonly FailingCalls[]
  readonly deployments: readonly Deployment[]
  readonly services: readonly Service[]
  readonly invocations: InvocationCounts
}

/** Why calls fail. Each cause has one check, so that no call is reported twice. `over`: they only wait for their next attempt. */
export type FailureReason = 'deployment-removed' | 'handler-removed' | 'over' | 'request' | 'other'

export const causeOf = (calls: FailingCalls, { deployments, services }: FailureFacts): FailureReason => {
  if (calls.deployment === null && handlerOf(services, calls) === undefined) return 'handler-removed'
  if (calls.deployment !== null && !deployments.some(({ id }) => id === calls.deployment))
    return 'deployment-removed'
  // Paused calls are not tried, so they do not show whether the deployment is back.
  if (calls.status === 'paused') return 'other'
  if (calls.failedOn !== undefined || calls.isRecovering === true) return 'over'
  return calls.kind !== undefined || calls.code === 'RT0010' ? 'request' : 'other'
}

/** The ID of the deployment that caused the error of these calls. */
export const deploymentOf = (calls: FailingCalls, services: readonly Service[]): string =>
  calls.failedOn === null
    ? 'one that was removed'
    : (calls.deployment ?? calls.failedOn ?? serviceNamed(services, calls.service)?.deployment ?? '')

/** Whether calls are pinned to another deployment than the latest one of their service. */
export const isOnEarlierDeployment = (
  { service, deployment }: Calls,
  { services }: Pick<FailureFacts, 'services'>,
): boolean =>
  deployment !== null && deployment !== (serviceNamed(services, service)?.deployment ?? deployment)

/** Whether calls were failing when a newer deployment was registered, which is probably their fix. They need not last any longer to count. */
export const isLeftBehind = (calls: FailingCalls, facts: FailureFacts): boolean => {
  const latest = serviceNamed(facts.services, calls.service)?.deployment
  const { createdAt = '' } = facts.deployments.find(({ id }) => id === latest) ?? {}
  const deployedSeconds = (Date.parse(facts.invocations.now ?? '') - Date.parse(createdAt)) / 1_000
  return (
    isOnEarlierDeployment(calls, facts) &&
    calls.oldestSeconds >= Math.max(deployedSeconds, defaultOutageLimit.seconds)
  )
}

/** These calls, and those that wait for their keys. */
export const waitingCount = (all: readonly FailingCalls[], services: readonly Service[]): number =>
  all.reduce(
    (sum, calls) => sum + (handlerOf(services, calls)?.kind === 'shared' ? 0 : calls.queued),
    countOf(all),
  )

/** The error of the largest group: `RT0012, unexpected http status code: 404 Not Found`. */
export const errorOf = (all: readonly FailingCalls[]): string => {
  const [{ code = null, reason = null, step } = {}] = all
    .filter((calls) => calls.reason !== null)
    .sort((a, b) => b.count - a.count)
  if (reason === null) return 'none, paused by an operator'
  return `${code === null ? '' : `${code}, `}${reason.replace(/[\s.:]+$/, '')}${step === undefined ? '' : `, in the step ${JSON.stringify(step)}`}`
}

/** The outages of handlers that count. The check is unknown without their facts; only snapshots of older versions may lack the outcomes. */
export const handlerOutagesOf = ({
  lifecycle,
  look,
  read,
  unknown,
}: FailureContext): readonly HandlerOutage[] => {
  for (const name of ['failing', 'deployments', 'services', 'invocations'] as const)
    read(name, clusterSubject)
  const outcomes = look('outcomes')
  if (outcomes.status === 'unavailable' && !isUnread(outcomes.error)) unknown(outcomes.error)
  return lastingHandlerOutages(lifecycle.outages)
}

/** Whether a fact is missing because a snapshot is from a version that did not read it. */
export const isUnread = (error: ErrorRecord): boolean => wasNotRequested(error)

type FailureContext = Pick<CheckContext<typeof failureFacts>, 'lifecycle' | 'look' | 'read' | 'unknown'>
