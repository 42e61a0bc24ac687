import { zstdCompressSync } from 'node:zlib'
import { compareText } from '@restate-preflight/core'
import {
  type Manifest,
  maskServices,
  type Registration,
  restateDurationMs,
  type Retries,
  type ServiceContract,
  type Times,
} from '@restate-preflight/core/host'
import type { Handler, Json, Service } from '@restate-preflight/core/model'
import { codeOptionsOf, type RawOptions } from '../admin/code-options.ts'
import { metadataOf } from '../admin/registry.ts'

interface RawService extends RawOptions {
  readonly name: string
  readonly ty: string
  readonly deployment_id: string
  readonly public: boolean
  readonly handlers: readonly (RawOptions & {
    readonly name: string
    readonly ty?: string | null
    readonly public: boolean
    readonly input_description: string
    readonly output_description: string
    readonly input_json_schema?: Json
    readonly output_json_schema?: Json
  })[]
}

/** The used fields of the response to `POST /deployments`. */
export interface RawRegistered {
  readonly id: string
  readonly min_protocol_version: number
  readonly max_protocol_version: number
  readonly sdk_version?: string | null
  readonly services: readonly RawService[]
}

/** The services in the body of `GET /services`. Throws a TypeError for another body. */
export const parseServiceList = (body: unknown): Registration['latest'] =>
  maskServices(
    (body as Pick<RawRegistered, 'services'>).services
      .map((raw) => ({ ...contractOf(raw), deployment: raw.deployment_id }))
      .sort(byName),
  )

/** What Restate has discovered at an endpoint. Throws a TypeError for another body. */
export const discoveredIn = (raw: RawRegistered): Manifest => ({
  minProtocol: raw.min_protocol_version,
  maxProtocol: raw.max_protocol_version,
  sdk: raw.sdk_version ?? null,
  ...measureAndMask(raw.services.map(contractOf).sort(byName)),
})

/** The services of a manifest without secrets, and the size that they have with them. */
export const measureAndMask = (services: readonly ServiceContract[]): Pick<Manifest, 'services' | 'size'> => {
  const stored = Buffer.from(JSON.stringify(services))
  return {
    services: maskServices(services),
    size: { bytes: stored.length, compressedBytes: zstdCompressSync(stored).length },
  }
}

const contractOf = (raw: RawService): ServiceContract => ({
  name: raw.name,
  kind: serviceKindOf(raw.ty),
  isPublic: raw.public,
  ...metadataOf(raw),
  ...codeOptionsOf(raw),
  // Restate leaves out the retention if it keeps no journals.
  times: timesOf({ ...raw, journal_retention: raw.journal_retention ?? '0s' }),
  retries: retriesOf(raw.retry_policy?.max_attempts ?? Infinity, raw.retry_policy?.on_max_attempts),
  handlers: raw.handlers
    .map((handler) => ({
      name: handler.name,
      kind: handlerKindOf(handler.ty),
      isPublic: handler.public,
      ...metadataOf(handler),
      ...codeOptionsOf(handler),
      times: timesOf(handler),
      retries: retriesOf(handler.retry_policy?.max_attempts, handler.retry_policy?.on_max_attempts),
      inputType: contentTypeIn(handler.input_description),
      outputType: contentTypeIn(handler.output_description),
      input: schemaOf(handler.input_json_schema),
      output: schemaOf(handler.output_json_schema),
    }))
    .sort(byName),
})

/** The Admin API writes `VirtualObject`, and manifests write `VIRTUAL_OBJECT`. */
export const serviceKindOf = (ty: string): Service['kind'] =>
  /^virtual/i.test(ty) ? 'virtual-object' : /^workflow/i.test(ty) ? 'workflow' : 'service'

export const handlerKindOf = (ty: string | null | undefined): Handler['kind'] =>
  (['exclusive', 'workflow'] as const).find((kind) => kind === ty?.toLowerCase()) ?? 'shared'

/** The Admin API writes `Kill`, and manifests write `KILL`. Restate makes at least one attempt. */
export const retriesOf = (attempts: number | null | undefined, then: string | null | undefined): Retries => ({
  maxAttempts: typeof attempts === 'number' ? Math.max(attempts, 1) : undefined,
  onMaxAttempts: (['pause', 'kill'] as const).find((one) => one === then?.toLowerCase()),
})

/** Restate describes a body as `none`, `JSON object`, `image/png` or `optional image/png`. If it accepts no request, the rules are `<invalid rules>`. */
const contentTypeIn = (description: string): string | null => {
  if (description === 'none' || description === '<invalid rules>') return null
  const type = description.replace(/^optional /, '')
  return type.startsWith('JSON ') ? 'application/json' : type
}

/** A schema that allows everything is the same as none. */
export const schemaOf = (schema: Json | undefined): Json =>
  Object.keys(schema ?? {}).length === 0 ? null : (schema ?? null)

export const byName = (a: { readonly name: string }, b: { readonly name: string }): number =>
  compareText(a.name, b.name)

const timesOf = (raw: RawOptions): Times => ({
  'idempotency-retention': msOf(raw.idempotency_retention),
  'journal-retention': msOf(raw.journal_retention),
  'workflow-completion-retention': msOf(raw.workflow_completion_retention),
  'inactivity-timeout': msOf(raw.inactivity_timeout),
  'abort-timeout': msOf(raw.abort_timeout),
})

const msOf = (text: string | null | undefined): number | undefined => {
  const ms = text == null ? undefined : restateDurationMs(text)
  if (Number.isNaN(ms)) throw new TypeError(`invalid duration: ${text}`)
  return ms
}
