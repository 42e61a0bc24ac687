/**
 * The service protocols that versions of Restate accept.
 * @packageDocumentation
 */

import { compareText } from './finding.ts'
import type { Deployment, Service } from './model/index.ts'

/** A deployment whose SDK is too old for a version of Restate. */
export interface RejectedDeployment {
  readonly deployment: Deployment
  /** The names of the services that it is the latest deployment of. */
  readonly services: readonly string[]
  /** The oldest service protocol that the version accepts for new calls. */
  readonly neededProtocol: number
}

/** Newest first. Calls that have already started continue with older protocols. */
const oldestProtocols = [{ since: '1.6', protocol: 5 }] as const

/** Newest first. It is not known what versions after these support. */
const newestProtocols = [
  { since: '1.9', protocol: Infinity },
  { since: '1.7', protocol: 7 },
  { since: '1.6', protocol: 6 },
] as const

/** The range of service protocols with which a version of Restate, such as `1.8.1`, starts new calls. */
export const acceptedProtocols = (version: string): { readonly oldest: number; readonly newest: number } => {
  const applies = ({ since }: { readonly since: string }) => compareText(version, since) >= 0
  return {
    oldest: oldestProtocols.find(applies)?.protocol ?? 1,
    newest: newestProtocols.find(applies)?.protocol ?? Infinity,
  }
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
