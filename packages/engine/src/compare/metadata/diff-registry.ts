import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { isRecord } from '@restate-preflight/core/helpers'
import type { Deployment, Service } from '@restate-preflight/core/model'
import { maskAddress, type Property, sideBySide } from '@restate-preflight/core/host'

/** A changed property, with the deployment, service or handler that has it. */
export type RegistryChange = readonly [subject: string, property: Property]

/** schema_registry by deployment, service and handler, as far as both snapshots have read them from the Admin API. */
export const diffRegistry = (before: Snapshot, after: Snapshot): readonly RegistryChange[] => {
  const [oldDeployments, deployments] = [before, after].map((one) => valueOf(one, facts.deployments))
  const [oldServices, services] = [before, after].map((one) => valueOf(one, facts.services))
  return [
    ...(oldDeployments && deployments ? sideBySide(oldDeployments, deployments, ({ id }) => id) : []).map(
      diffDeployment,
    ),
    ...(oldServices && services ? sideBySide(oldServices, services, ({ name }) => name) : []).flatMap(
      diffService,
    ),
  ].filter(([, [, old, now]]) => old !== now)
}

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
