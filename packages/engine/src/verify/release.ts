import { PreflightError } from '@restate-preflight/core'
import { type DeploymentCallsRequest, instantOf } from '@restate-preflight/core/host'
import type { Deployment, Instant, OpenCalls } from '@restate-preflight/core/model'
import { findDeployment } from '../can-i/deployments/judge-removal.ts'

/** A deployment, with those around it. */
export interface ServiceRelease {
  readonly deployment: Deployment
  /** The deployments that it has replaced, if no service has one of them as its latest. */
  readonly previous: readonly string[]
  /** From this time until the registration, calls show best what is usual now. */
  readonly recentSince: Instant
  /** The minute from this time shows which handlers are in use. */
  readonly lastMinuteSince: Instant
  readonly services: readonly ServiceOfRelease[]
}

/** A service, with the registered deployments that have it before and after the release. */
export interface ServiceOfRelease {
  readonly name: string
  readonly earlier: Deployment | undefined
  readonly later: Deployment | undefined
}

/**
 * The deployment with this ID or address, or else the newest. `all` is sorted by age.
 * @throws PreflightError RP1052
 */
export const releaseIn = (all: readonly Deployment[], word: string | null): ServiceRelease => {
  const deployment = word === null ? all.at(-1) : findDeployment(all, word)
  if (deployment === undefined) throw new PreflightError('RP1052', 'No deployment is registered.')
  const index = all.indexOf(deployment)
  const services = deployment.services.map((name) => ({
    name,
    earlier: all.findLast((one, at) => at < index && one.services.includes(name)),
    later: all.find((one, at) => at > index && one.services.includes(name)),
  }))
  const minutesBefore = (minutes: number): Instant =>
    instantOf(Date.parse(deployment.createdAt) - minutes * 60_000)
  const latest = new Map(all.flatMap((one) => one.services.map((name) => [name, one.id])))
  const inUse = new Set(latest.values())
  return {
    deployment,
    previous: [...new Set(services.flatMap(({ earlier }) => earlier?.id ?? []))].filter(
      (id) => !inUse.has(id),
    ),
    recentSince: minutesBefore(15),
    lastMinuteSince: minutesBefore(1),
    services,
  }
}

/** What has to be read to tell the calls of a release from those of its neighbors. */
export const requestFor = (
  { deployment, recentSince, lastMinuteSince, services }: ServiceRelease,
  open: readonly OpenCalls[],
): DeploymentCallsRequest => {
  const neighbors = services.flatMap(({ earlier, later }) => [earlier ?? [], later ?? []].flat())
  return {
    release: deployment,
    services: deployment.services,
    withStalled: open.some(
      ({ service, status, maxIdleSeconds }) =>
        status === 'running' && maxIdleSeconds >= 2 && deployment.services.includes(service),
    ),
    deployments: [...new Set([deployment.id, ...services.flatMap(({ earlier }) => earlier?.id ?? [])])],
    times: [
      ...new Set([
        recentSince,
        lastMinuteSince,
        ...[deployment, ...neighbors].map(({ createdAt }) => createdAt),
      ]),
    ],
  }
}
