import { compareText } from '@restate-preflight/core'
import { instantOf, isRecord, maskAddress, maskFlag, maskServices } from '@restate-preflight/core/host'
import type { Deployment, Handler, Service, Subscription } from '@restate-preflight/core/model'
import { base62Digits } from '@restate-preflight/wire'
import { codeOptionsOf, onlySet, type RawOptions } from './code-options.ts'

/** The used fields of a deployment in `GET /deployments`. */
interface RawDeployment extends RawConnection {
  readonly id: string
  readonly arn?: string
  readonly created_at: string
  readonly min_protocol_version: number
  readonly max_protocol_version: number
  readonly sdk_version?: string | null
  readonly services: readonly { readonly name: string; readonly revision: number }[]
}

/** The used fields of a service in `GET /services`. */
interface RawService extends RawOptions {
  readonly name: string
  readonly ty: string
  readonly deployment_id: string
  readonly revision: number
  readonly public: boolean
  readonly handlers: readonly (RawOptions & {
    readonly name: string
    readonly ty?: string
    readonly public?: boolean
  })[]
}

interface RawSubscription {
  readonly id: string
  readonly source: string
  readonly sink: string
  readonly options?: { readonly [name: string]: string }
}

/** The deployments in the body of `GET /deployments`, oldest first. Throws a TypeError for another body. */
export const deploymentsIn = (body: unknown): readonly Deployment[] =>
  (body as { readonly deployments: readonly RawDeployment[] }).deployments
    .map((raw): Deployment => ({
      id: raw.id,
      kind: raw.uri === undefined ? 'lambda' : 'http',
      address: maskAddress(raw.uri ?? raw.arn ?? ''),
      createdAt: new Date(raw.created_at).toISOString(),
      minProtocol: raw.min_protocol_version,
      maxProtocol: raw.max_protocol_version,
      sdk: raw.sdk_version ?? null,
      services: raw.services.map(({ name }) => name).sort(compareText),
      revisions: raw.services.toSorted(byName).map(({ revision }) => revision),
      ...optionsOf(raw),
    }))
    .sort((a, b) => Date.parse(a.createdAt) - Date.parse(b.createdAt) || compareText(a.id, b.id))

/** The options of a deployment without secrets. A forced registration drops every option that it does not repeat. */
export const optionsOf = (
  raw: RawConnection,
): Pick<Deployment, 'flags' | 'headerNames' | 'isAddressPartial'> => {
  const token = raw.auth?.GoogleIdToken
  const valued = {
    'assume-role-arn': raw.assume_role_arn,
    'gcp-audience': token?.audience,
    'gcp-impersonate-service-account': token?.impersonate_service_account,
  }
  const flags = [
    ...(raw.http_version === 'HTTP/1.1' ? ['--use-http1.1'] : []),
    ...(token === undefined ? [] : ['--gcp-id-token']),
    ...Object.entries(valued).flatMap(([name, value]) => (value == null ? [] : `--${name}=${value}`)),
    ...listMetadata(raw.metadata).map(([name, value]) => `--metadata=${name}=${value}`),
  ].map(maskFlag)
  const headerNames = Object.keys(raw.additional_headers ?? {}).sort(compareText)
  return {
    ...(flags.length > 0 && { flags }),
    ...(headerNames.length > 0 && { headerNames }),
    ...(/:\/\/[^/]*@|\?/.test(raw.uri ?? '') && { isAddressPartial: true }),
  }
}

/** The services in the body of `GET /services`, by name. Throws a TypeError for another body. */
export const registeredServicesIn = (body: unknown): readonly Service[] =>
  maskServices(convertServices((body as { readonly services: readonly RawService[] }).services))

const convertServices = (services: readonly RawService[]): readonly Service[] =>
  services
    .map((raw): Service => ({
      name: raw.name,
      kind: serviceKinds.get(raw.ty) ?? 'service',
      deployment: raw.deployment_id,
      revision: raw.revision,
      isPublic: raw.public,
      ...metadataOf(raw),
      ...codeOptionsOf(raw),
      handlers: raw.handlers
        .map(({ name, ty = '', public: isPublic = raw.public, ...own }) => ({
          name,
          kind: handlerKinds.get(ty) ?? 'shared',
          isPublic,
          ...metadataOf(own),
          ...codeOptionsOf(own),
          ...onlySet({
            idempotencyRetention: own.idempotency_retention,
            journalRetention: own.journal_retention,
            inactivityTimeout: own.inactivity_timeout,
            abortTimeout: own.abort_timeout,
          }),
        }))
        .sort(byName),
      idempotencyRetention: raw.idempotency_retention ?? null,
      journalRetention: raw.journal_retention ?? null,
      workflowRetention: raw.workflow_completion_retention ?? null,
      inactivityTimeout: raw.inactivity_timeout ?? null,
      abortTimeout: raw.abort_timeout ?? null,
    }))
    .sort(byName)

/** The metadata of a service or handler in the Admin API or in a manifest, unless it is empty. It can contain secrets. */
export const metadataOf = ({ metadata }: { readonly metadata?: unknown }): Pick<Service, 'metadata'> => {
  const entries = listMetadata(metadata)
  return entries.length === 0 ? {} : { metadata: Object.fromEntries(entries) }
}

/** Sorted, because Restate lists them in random order. */
const listMetadata = (metadata: unknown): readonly (readonly [string, string])[] =>
  Object.entries(isRecord(metadata) ? metadata : {})
    .filter((entry): entry is [string, string] => typeof entry[1] === 'string')
    .sort(([a], [b]) => compareText(a, b))

const serviceKinds = new Map<string, Service['kind']>([
  ['VirtualObject', 'virtual-object'],
  ['Workflow', 'workflow'],
])

const handlerKinds = new Map<string, Handler['kind']>([
  ['Exclusive', 'exclusive'],
  ['Workflow', 'workflow'],
])

const byName = (a: { readonly name: string }, b: { readonly name: string }): number =>
  compareText(a.name, b.name)

/** The subscriptions in the body of `GET /subscriptions`, by ID. Throws a TypeError for another body. */
export const subscriptionsIn = (body: unknown): readonly Subscription[] => {
  const all = (body as { readonly subscriptions: readonly RawSubscription[] }).subscriptions.toSorted(
    (a, b) => compareText(a.id, b.id),
  )
  const groups = Map.groupBy(all, ({ options }) => options?.['group.id'])
  return all.map(({ id, source, sink, options }): Subscription => {
    const [service = '', handler = ''] = sink.replace(/^service:\/\//, '').split('/')
    const name = options?.['group.id']
    const group = name === undefined ? undefined : groups.get(name)?.[0]?.id
    const createdAt = createdAtOf(id)
    return { id, source, service, handler, ...(group && { group }), ...(createdAt && { createdAt }) }
  })
}

/** The ID contains a ULID in base 62, with its bytes reversed. The first six bytes of a ULID are its time. */
const createdAtOf = (id: string): string | undefined => {
  const [, text] = /^sub_1([0-9a-zA-Z]{22})$/.exec(id) ?? []
  if (text === undefined) return undefined
  const value = text.split('').reduce((sum, digit) => sum * 62n + BigInt(base62Digits.indexOf(digit)), 0n)
  const ms = [0n, 8n, 16n, 24n, 32n, 40n].reduce(
    (sum, shift) => sum * 256 + Number((value >> shift) & 255n),
    0,
  )
  return instantOf(ms)
}

/** The used fields of `GET /deployments/ID`. They contain secrets. */
export interface RawConnection {
  readonly uri?: string
  readonly http_version?: string
  readonly assume_role_arn?: string | null
  readonly additional_headers?: Readonly<Record<string, string>>
  readonly metadata?: Readonly<Record<string, string>>
  readonly auth?: {
    readonly GoogleIdToken?: { readonly audience?: string; readonly impersonate_service_account?: string }
  } | null
}
