import { compareText, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  collectedAt,
  dayMs,
  type HandlerContract,
  type Manifest,
  ofCluster,
  restateDurationMs,
  type ServiceContract,
  type TimeSetting,
  withFacts,
} from '@restate-preflight/core/host'
import type { Deployment, Handler, RetryPolicy, Service } from '@restate-preflight/core/model'
import type { Pair } from './changes.ts'
import { builtInMs } from './settings.ts'

/** The fields of a deployment that follow from the arguments of its registration. */
export type PlannedOptions = Pick<Deployment, 'flags' | 'headerNames' | 'isAddressPartial'>

interface RegistryChange {
  readonly manifest: Manifest
  readonly services: readonly Pair<ServiceContract>[]
  /** The deployment that is overwritten. */
  readonly id: string | undefined
  readonly address: string | null
  readonly options: PlannedOptions
}

/** A snapshot whose services and deployments are those after the registration. A fact that could not be read stays as it is. */
export const registryAfter = (snapshot: Snapshot, change: RegistryChange): Snapshot => {
  const { manifest, id = 'dp_new', address } = change
  const [services, deployments] = [valueOf(snapshot, facts.services), valueOf(snapshot, facts.deployments)]
  const replaced = new Set(change.services.map(({ name }) => name))
  const revisions = new Map(services?.map(({ name, revision }) => [name, revision]))
  const added = manifest.services
    .map((one) => serviceOf(one, id, (revisions.get(one.name) ?? 0) + 1))
    .sort(byName)
  const nextServices =
    services && [...services.filter(({ name }) => !replaced.has(name)), ...added].sort(byName)
  if (address === null || deployments === undefined) return withRegistry(snapshot, nextServices, undefined)
  const deployment: Deployment = {
    id,
    kind: address.startsWith('arn:') ? 'lambda' : 'http',
    // Restate adds a slash to a URL without a path.
    address: address.replace(/:\/\/[^/]*$/, '$&/'),
    createdAt: snapshot.endedAt,
    minProtocol: manifest.minProtocol,
    maxProtocol: manifest.maxProtocol,
    sdk: manifest.sdk,
    services: added.map(({ name }) => name),
    revisions: added.map(({ revision }) => revision),
    ...change.options,
  }
  return withRegistry(snapshot, nextServices, [...deployments.filter((one) => one.id !== id), deployment])
}

/** A snapshot without these services and their deployments. */
export const registryWithout = (snapshot: Snapshot, names: ReadonlySet<string>): Snapshot =>
  withRegistry(
    snapshot,
    valueOf(snapshot, facts.services)?.filter(({ name }) => !names.has(name)),
    valueOf(snapshot, facts.deployments)?.filter(
      ({ services }) => !services.every((name) => names.has(name)),
    ),
  )

const withRegistry = (
  snapshot: Snapshot,
  services: readonly Service[] | undefined,
  deployments: readonly Deployment[] | undefined,
): Snapshot => {
  const { endedAt } = snapshot
  return withFacts(snapshot, {
    ...(services && ofCluster(facts.services, collectedAt<readonly Service[]>(services, endedAt))),
    ...(deployments &&
      ofCluster(facts.deployments, collectedAt<readonly Deployment[]>(deployments, endedAt))),
  })
}

const byName = (a: Service, b: Service): number => compareText(a.name, b.name)

const serviceOf = (contract: ServiceContract, deployment: string, revision: number): Service => {
  const { times, retries, retryPolicy, handlers, ...same } = contract
  // Restate shows the whole policy, in which a missing maximum means no limit. A manifest leaves the rest to the server.
  const defaults = retries.maxAttempts === Infinity ? {} : builtInRetryPolicy
  const time = (setting: TimeSetting) => durationText(times[setting] ?? builtInMs[setting])
  return {
    enableLazyState: false,
    ...same,
    deployment,
    revision,
    retryPolicy: asRestateShows({ ...defaults, ...retryPolicy }),
    handlers: handlers.map(handlerOf),
    idempotencyRetention: time('idempotency-retention'),
    journalRetention: times['journal-retention'] === 0 ? null : time('journal-retention'),
    workflowRetention: same.kind === 'workflow' ? time('workflow-completion-retention') : null,
    inactivityTimeout: time('inactivity-timeout'),
    abortTimeout: time('abort-timeout'),
  }
}

const builtInRetryPolicy: RetryPolicy = {
  initialInterval: '500ms',
  exponentiationFactor: 2,
  maxInterval: '1m',
  maxAttempts: 70,
  onMaxAttempts: 'pause',
}

const handlerTimes = {
  idempotencyRetention: 'idempotency-retention',
  journalRetention: 'journal-retention',
  inactivityTimeout: 'inactivity-timeout',
  abortTimeout: 'abort-timeout',
} as const

const handlerOf = (contract: HandlerContract): Handler => {
  const {
    name,
    kind,
    isPublic,
    metadata,
    documentation,
    enableLazyState,
    preloadedKeys,
    retryPolicy,
    times,
  } = contract
  return {
    name,
    kind,
    isPublic,
    ...(metadata && { metadata }),
    ...(documentation !== undefined && { documentation }),
    ...(enableLazyState !== undefined && { enableLazyState }),
    ...(preloadedKeys && { preloadedKeys }),
    ...(retryPolicy && { retryPolicy: asRestateShows(retryPolicy) }),
    ...Object.fromEntries(
      Object.entries(handlerTimes).flatMap(([field, setting]) => {
        const ms = times[setting]
        return ms === undefined ? [] : [[field, durationText(ms)]]
      }),
    ),
  }
}

const asRestateShows = ({ initialInterval, maxInterval, ...policy }: RetryPolicy): RetryPolicy => ({
  ...policy,
  ...(initialInterval && { initialInterval: durationText(restateDurationMs(initialInterval)) }),
  ...(maxInterval && { maxInterval: durationText(restateDurationMs(maxInterval)) }),
})

const units = Object.entries({ d: dayMs, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 })

/** As Restate formats a duration: `1d 12h`. */
const durationText = (ms: number): string =>
  units
    .flatMap(([symbol, unitMs], index) => {
      const amount = Math.floor((ms % (units[index - 1]?.[1] ?? Infinity)) / unitMs)
      return amount === 0 ? [] : `${amount}${symbol}`
    })
    .join(' ') || '0s'
