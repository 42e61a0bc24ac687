/**
 * The service protocols that versions of Restate accept.
 * @packageDocumentation
 */

import type { Deployment, Service } from '../model/index.ts'
import { releasesBetween, releasesOfMinor } from './lookup.ts'

/** A deployment whose SDK is too old for a version of Restate. */
export interface RejectedDeployment {
  readonly deployment: Deployment
  /** The names of the services that it is the latest deployment of. */
  readonly services: readonly string[]
  /** The oldest service protocol that the version accepts for new calls. */
  readonly neededProtocol: number
}

/** The range of service protocols with which a version of Restate, such as `1.8.1`, starts new calls. */
export const acceptedProtocols = (version: string): { readonly oldest: number; readonly newest: number } => {
  const { oldest = 1, newest = Infinity } =
    releasesBetween(null, version).findLast(({ protocols }) => protocols !== undefined)?.protocols ?? {}
  // A minor version that is not in the table may support newer ones.
  return { oldest, newest: releasesOfMinor(version).length === 0 ? Infinity : newest }
}

/** The deployments in use to which a version of Restate, such as `1.8.1`, sends no new calls (RT0020). */
export const rejectedDeployments = (
  version: string,
  deployments: readonly Deployment[],
  services: readonly Service[],
): readonly RejectedDeployment[] => {
  const neededProtocol = acceptedProtocols(version).oldest
  const byDeployment = Map.groupBy(services, ({ deployment }) => deployment)
  return deployments.flatMap((deployment) => {
    const names = byDeployment.get(deployment.id)?.map(({ name }) => name)
    return names === undefined || deployment.maxProtocol >= neededProtocol
      ? []
      : [{ deployment, services: names, neededProtocol }]
  })
}
