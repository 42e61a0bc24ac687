/**
 * The facts that only `can-i register` and `can-i remove deployment` read. They are not part of `facts`, so no check can cause a dry run.
 * @packageDocumentation
 */

import type { ErrorRecord } from '../model/error-record.ts'
import { declareFact } from './fact.ts'
import type { CodeOptions, Handler, Json, Service } from '../model/index.ts'

/** The durations that can be changed on the server, with the names of the flags of `restate services config patch`. */
export const timeSettings = [
  'idempotency-retention',
  'journal-retention',
  'workflow-completion-retention',
  'inactivity-timeout',
  'abort-timeout',
] as const
/** A retention or a timeout of a service or a handler. */
export type TimeSetting = (typeof timeSettings)[number]

/** In milliseconds. A setting is missing if it does not apply, or if a manifest or a handler does not set it. */
export type Times = { readonly [Setting in TimeSetting]?: number | undefined }

/** When Restate gives up on a call that keeps failing. A property is missing if a manifest or a handler does not set it. */
export interface Retries {
  /** Infinite if there is no limit. */
  readonly maxAttempts?: number | undefined
  readonly onMaxAttempts?: 'pause' | 'kill' | undefined
}

/** What callers rely on in one revision of a service. */
export interface ServiceContract
  extends CodeOptions, Pick<Service, 'name' | 'kind' | 'isPublic' | 'metadata'> {
  readonly times: Times
  readonly retries: Retries
  readonly handlers: readonly HandlerContract[]
}

/** What a handler of a deployment declares. */
export interface HandlerContract
  extends CodeOptions, Pick<Handler, 'name' | 'kind' | 'isPublic' | 'metadata'> {
  readonly times: Times
  readonly retries: Retries
  /** Content types; null if there is no body. The Admin API shows every schema with a type or a title as JSON. */
  readonly inputType: string | null
  readonly outputType: string | null
  /** JSON schemas; null if the handler has none. */
  readonly input: Json
  readonly output: Json
}

/** What an endpoint offers, according to itself or to Restate. */
export interface Manifest {
  readonly minProtocol: number
  readonly maxProtocol: number
  /** Null if it is not known. */
  readonly sdk: string | null
  readonly services: readonly ServiceContract[]
  /** About what its services take in the registry. It is measured before their texts are masked. */
  readonly size: { readonly bytes: number; readonly compressedBytes: number }
  /** Why Restate would refuse it, as clauses. Missing if there is no reason. */
  readonly refusals?: readonly string[]
}

/** An option of a registration that differs from that of the deployment at the same address. `url` is the scheme or the query. */
export interface IgnoredOption {
  readonly kind: 'header' | 'url' | 'http1' | 'role' | 'id-token' | 'metadata'
  /** The name of a header or of metadata; otherwise null. */
  readonly name: string | null
}

/** What Restate would do with a request to register a deployment. */
export type RegistrationOutcome =
  | { readonly kind: 'new'; readonly manifest: Manifest }
  /** `code` is the error code of Restate, for example `META0006`. */
  | { readonly kind: 'refused'; readonly code: string | null; readonly message: string }
  /** Restate does not contact a known address, so `manifest` is from the endpoint or from a file. */
  | {
      readonly kind: 'known'
      readonly deployment: string
      readonly registered: Manifest
      readonly manifest: Manifest | { readonly unread: ErrorRecord }
      /** Set if Restate has read `manifest`, in a dry run for another spelling of the address. */
      readonly isReached?: true
      readonly ignored: readonly IgnoredOption[]
    }
  /** There is only a file, and no address for a dry run. */
  | { readonly kind: 'not-tried'; readonly manifest: Manifest }

/** What is registered now, and what registering a deployment would do. */
export interface Registration {
  /** The latest revision of each registered service, with the ID of its deployment. */
  readonly latest: readonly (ServiceContract & Pick<Service, 'deployment'>)[]
  readonly outcome: RegistrationOutcome
}

/** The facts that only the questions about deployments read. */
export const deploymentFacts = {
  registration: declareFact<Registration, 'cluster'>({
    id: 'admin.registration',
    per: 'cluster',
    summary: 'the result of a dry run of a registration (POST /deployments)',
  }),
  /** A call is only pinned when it writes to its journal. Until then, only its attempt shows where it runs. */
  attempts: declareFact<Readonly<Record<string, number>>, 'cluster'>({
    id: 'admin.attempts',
    per: 'cluster',
    summary: 'the number of running attempts by deployment ID (POST /query)',
  }),
} as const
