import { PreflightError } from '@restate-preflight/core'
import type { CodeUnderTest } from '@restate-preflight/core/host'
import type { Deployment } from '@restate-preflight/core/model'
import { findDeployment } from '../can-i/deployments/judge-removal.ts'

/** A deployment, with those around it. */
export interface ServiceRelease {
  readonly deployment: Deployment
  /** The deployments that it has replaced, if no service has one of them as its latest. */
  readonly previous: readonly string[]
  readonly services: readonly ServiceOfRelease[]
}

/** A service, with the registered deployments that have it before and after the release. */
export interface ServiceOfRelease {
  readonly name: string
  readonly revision: number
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
  const services = deployment.services.map((name, position) => ({
    name,
    revision: deployment.revisions?.[position] ?? 1,
    earlier: all.findLast((one, at) => at < index && one.services.includes(name)),
    later: all.find((one, at) => at > index && one.services.includes(name)),
  }))
  const latest = new Map(all.flatMap((one) => one.services.map((name) => [name, one.id])))
  const inUse = new Set(latest.values())
  return {
    deployment,
    previous: [...new Set(services.flatMap(({ earlier }) => earlier?.id ?? []))].filter(
      (id) => !inUse.has(id),
    ),
    services,
  }
}

/** What the judge has to test, by service. */
export const codeOf = ({
  deployment: { id, createdAt },
  services,
}: ServiceRelease): ReadonlyMap<string, CodeUnderTest> =>
  new Map(
    services.map(({ name, later }) => [
      name,
      { since: createdAt, until: later?.createdAt, deployments: [id] },
    ]),
  )
