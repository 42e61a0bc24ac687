import type { CodeUnderTest, HandlerVerdict } from '@restate-preflight/core/host'
import type { Deployment, Instant } from '@restate-preflight/core/model'

/** A deployment, with those around it. */
export interface ServiceRelease {
  readonly deployment: Deployment
  /** When the rollout began, if the user has named that time. */
  readonly since: Instant | undefined
  /** The deployments that it has replaced, if no service has one of them as its latest. */
  readonly previous: readonly string[]
  readonly services: readonly ServiceOfRelease[]
}

/** A service, with the registered deployments that have it before and after the release. */
export interface ServiceOfRelease {
  readonly name: string
  readonly revision: number
  /** The revision that served before the release; 0 if there was none. */
  readonly earlierRevision: number
  readonly earlier: Deployment | undefined
  readonly later: Deployment | undefined
}

/** `all` is sorted by age. It can have a later registration of the same deployment, which belongs to the same release. */
export const buildRelease = (
  all: readonly Deployment[],
  deployment: Deployment,
  since?: Instant,
): ServiceRelease => {
  const index = all.findIndex(({ id }) => id === deployment.id)
  const services = deployment.services.map((name, position) => {
    const revision = deployment.revisions?.[position] ?? 1
    return {
      name,
      revision,
      earlierRevision: isUnregistered({ deployment, since }) ? revision : revision - 1,
      earlier: all.findLast((one, at) => at < index && one.services.includes(name)),
      later: all.find((one, at) => at > index && one.services.includes(name)),
    }
  })
  const latest = new Map(all.flatMap((one) => one.services.map((name) => [name, one.id])))
  const inUse = new Set(latest.values())
  return {
    deployment,
    since,
    previous: [...new Set(services.flatMap(({ earlier }) => earlier?.id ?? []))].filter(
      (id) => !inUse.has(id),
    ),
    services,
  }
}

/** Whether newer deployments get the new calls of all its services. */
export const isSuperseded = ({ services }: ServiceRelease): boolean =>
  services.every(({ later }) => later !== undefined)

/** Whether the code has replaced other code at its address without a registration. */
export const isUnregistered = ({
  deployment,
  since,
}: Pick<ServiceRelease, 'deployment' | 'since'>): boolean =>
  since !== undefined && Date.parse(deployment.createdAt) < Date.parse(since)

/** Whether the address has also served the code before the release. */
export const hasFixedAddress = (release: ServiceRelease, verdicts: readonly HandlerVerdict[]): boolean =>
  isUnregistered(release) ||
  verdicts.some(({ groups, releaseSeconds }) =>
    groups.some(
      ({ deployment, state, changed }) =>
        deployment === release.deployment.id && state === 'succeeded' && changed[1] > releaseSeconds,
    ),
  )

/** Whether the calls have come back to this deployment from another one, as in a rollback. */
export const isReturn = (
  { deployment, since, services }: ServiceRelease,
  verdicts: readonly HandlerVerdict[],
): boolean =>
  since === undefined &&
  verdicts.some(({ service, groups, releaseSeconds }) => {
    const { earlier, earlierRevision } = services.find(({ name }) => name === service) ?? {}
    if (earlier === undefined || earlier.revisions?.[earlier.services.indexOf(service)] !== earlierRevision)
      return false
    const leftSeconds =
      releaseSeconds + (Date.parse(deployment.createdAt) - Date.parse(earlier.createdAt)) / 1_000
    return groups.some((group) => group.deployment === deployment.id && group.changed[1] > leftSeconds)
  })

/** What the judge has to test, by service. */
export const findCodeUnderTest = (
  { deployment: { id, createdAt }, since = createdAt, services }: ServiceRelease,
  watchSeconds: number,
  aloneSeconds: number,
): ReadonlyMap<string, CodeUnderTest> =>
  new Map(
    services.map(({ name, later }) => [
      name,
      { since, until: later?.createdAt, deployments: [id], watchSeconds, aloneSeconds },
    ]),
  )
