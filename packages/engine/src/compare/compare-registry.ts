import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { isRecord } from '@restate-preflight/core/helpers'
import type { Deployment, Service } from '@restate-preflight/core/model'
import { maskAddress, type Property, sideBySide } from '@restate-preflight/core/host'
import { type Change, listChanges, toRelease } from './change.ts'

/** What the Admin API shows of schema_registry. A part is undefined if it was not read. */
export interface Registry {
  readonly deployments: readonly Deployment[] | undefined
  readonly services: readonly Service[] | undefined
}

export const readRegistry = (snapshot: Snapshot): Registry => ({
  deployments: valueOf(snapshot, facts.deployments),
  services: valueOf(snapshot, facts.services),
})

/** The releases, and the other changes of deployments, services and handlers. A release stands for its new services and revisions. */
export const compareRegistry = (before: Registry, after: Registry): readonly Change[] => {
  const deployments =
    before.deployments && after.deployments
      ? sideBySide(before.deployments, after.deployments, ({ id }) => id)
      : []
  const services =
    before.services && after.services ? sideBySide(before.services, after.services, ({ name }) => name) : []
  const released = deployments
    .flatMap(([old, now]) => (now !== null && old?.createdAt !== now.createdAt ? now : []))
    .sort((a, b) => Date.parse(a.createdAt) - Date.parse(b.createdAt))
  const inReleases = new Set(released.flatMap((one) => one.services))
  const others = [
    ...deployments.filter(([old]) => old !== null).map(diffDeployment),
    ...services
      .flatMap(diffService)
      .filter(([name, [what]]) => !inReleases.has(name) || !['service', 'revision'].includes(what)),
  ]
  const key = 'schema_registry'
  return [
    ...released.map((one) => ({ ...describeRelease(one, after.services ?? []), key })),
    ...others.flatMap(([id, property]) =>
      listChanges({ kind: 'metadata', area: 'service', id, subject: id, key }, [property]),
    ),
  ]
}

const describeRelease = (
  { id, services: names, revisions = [] }: Deployment,
  latest: readonly Service[],
): Change => {
  const services = names.map((name, index) => ({
    name,
    revision:
      revisions[index] ?? latest.find((one) => one.name === name && one.deployment === id)?.revision ?? null,
  }))
  return toRelease({ deployment: id, count: services.length, services })
}

/** A changed property, with the deployment, service or handler that has it. */
type RegistryChange = readonly [subject: string, property: Property]

type Pair<T> = readonly [before: T | null, after: T | null]

/** Snapshots before 0.2.0 have the secrets in the path of an address. */
const diffDeployment = ([before, after]: Pair<Deployment>): RegistryChange => [
  (after ?? before)?.id ?? '',
  ['deployment', before && maskAddress(before.address), after && maskAddress(after.address)],
]

const diffService = ([before, after]: Pair<Service>): readonly RegistryChange[] => {
  const name = (after ?? before)?.name ?? ''
  if (before === null || after === null) return [[name, ['service', before && '', after && '']]]
  const handlers = sideBySide(before.handlers, after.handlers, (handler) => handler.name)
  const changes = [
    ...diffSettings(name, before, after),
    ...handlers.flatMap(([old, now]): readonly RegistryChange[] => {
      const subject = `${name}/${(now ?? old)?.name}`
      return old === null || now === null
        ? [[subject, ['handler', old && '', now && '']]]
        : diffSettings(subject, old, now)
    }),
  ]
  // A service has all of its settings, so a field that one side lacks was not kept by that release of this tool.
  const [old, now] = [before, after].map(
    (one) => Object.keys(one).filter((field) => compared.test(field)).length,
  )
  return old === now
    ? changes
    : changes.filter(([, [what, from, to]]) => what === 'handler' || (from !== null && to !== null))
}

const diffSettings = (subject: string, before: object, after: object): readonly RegistryChange[] =>
  sideBySide(settingsOf(before), settingsOf(after), ([what]) => what).map(([old, now]) => [
    subject,
    [(now ?? old)?.[0] ?? '', old?.[1] ?? null, now?.[1] ?? null],
  ])

/** Free text, such as metadata and documentation, can contain secrets. */
const compared = /^(?:kind|revision|isPublic|retryPolicy|\w+(?:Retention|Timeout|LazyState))$/

const settingsOf = (value: object): readonly (readonly [what: string, text: string])[] =>
  Object.entries(value)
    .filter(([field]) => compared.test(field))
    .flatMap(([field, own]: readonly [string, unknown]) =>
      isRecord(own) ? Object.entries(own) : [[field, own] as const],
    )
    .flatMap(([field, own]) =>
      own == null ? [] : [[wordsOf(field), typeof own === 'string' ? own : JSON.stringify(own)] as const],
    )

/** `idempotency retention` for `idempotencyRetention`. */
const wordsOf = (field: string): string =>
  field.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`).replace(/^(?:is|has) /, '')
