import { compareText, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  collectedAt,
  dayMs,
  type Manifest,
  ofCluster,
  type ServiceContract,
  type TimeSetting,
  withFacts,
} from '@restate-preflight/core/host'
import type { Deployment, Service } from '@restate-preflight/core/model'
import type { Pair } from './changes.ts'
import { builtInMs } from './settings.ts'

interface RegistryChange {
  readonly manifest: Manifest
  readonly services: readonly Pair<ServiceContract>[]
  /** The deployment that is overwritten. */
  readonly id: string | undefined
  readonly address: string | null
}

/** A snapshot whose services and deployments are those after the registration. A fact that could not be read stays as it is. */
export const registryAfter = (snapshot: Snapshot, change: RegistryChange): Snapshot => {
  const { manifest, id = 'dp_new', address } = change
  const { endedAt } = snapshot
  const [services, deployments] = [valueOf(snapshot, facts.services), valueOf(snapshot, facts.deployments)]
  const replaced = new Set(change.services.map(({ name }) => name))
  const revisions = new Map(services?.map(({ name, revision }) => [name, revision]))
  const nextServices =
    services &&
    [
      ...services.filter(({ name }) => !replaced.has(name)),
      ...manifest.services.map((one) => serviceOf(one, id, (revisions.get(one.name) ?? 0) + 1)),
    ].sort((a, b) => compareText(a.name, b.name))
  const nextDeployments =
    address === null
      ? undefined
      : deployments && [
          ...deployments.filter((one) => one.id !== id),
          deploymentOf(manifest, id, address, endedAt),
        ]
  return withRegistry(snapshot, nextServices, nextDeployments)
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

/** Restate adds a slash to a URL without a path. */
const deploymentOf = (manifest: Manifest, id: string, address: string, createdAt: string): Deployment => ({
  id,
  kind: address.startsWith('arn:') ? 'lambda' : 'http',
  address: address.replace(/:\/\/[^/]*$/, '$&/'),
  createdAt,
  minProtocol: manifest.minProtocol,
  maxProtocol: manifest.maxProtocol,
  sdk: manifest.sdk,
  services: manifest.services.map(({ name }) => name),
})

const serviceOf = (contract: ServiceContract, deployment: string, revision: number): Service => {
  const { name, kind, isPublic, metadata, times } = contract
  const time = (setting: TimeSetting) => durationText(times[setting] ?? builtInMs[setting])
  return {
    name,
    kind,
    deployment,
    revision,
    isPublic,
    ...(metadata && { metadata }),
    handlers: contract.handlers.map((handler) => {
      const ms = handler.times['journal-retention']
      return {
        name: handler.name,
        kind: handler.kind,
        isPublic: handler.isPublic,
        ...(handler.metadata && { metadata: handler.metadata }),
        ...(ms !== undefined && { journalRetention: durationText(ms) }),
      }
    }),
    idempotencyRetention: time('idempotency-retention'),
    journalRetention: times['journal-retention'] === 0 ? null : time('journal-retention'),
    workflowRetention: kind === 'workflow' ? time('workflow-completion-retention') : null,
    inactivityTimeout: time('inactivity-timeout'),
    abortTimeout: time('abort-timeout'),
  }
}

const units = Object.entries({ d: dayMs, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 })

/** As Restate formats a duration: `1d 12h`. */
const durationText = (ms: number): string =>
  units
    .flatMap(([symbol, unitMs], index) => {
      const amount = Math.floor((ms % (units[index - 1]?.[1] ?? Infinity)) / unitMs)
      return amount === 0 ? [] : `${amount}${symbol}`
    })
    .join(' ') || '0s'
