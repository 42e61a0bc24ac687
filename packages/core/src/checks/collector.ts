/**
 * `defineFact`: facts that plugins read themselves, over HTTP.
 * @packageDocumentation
 */

import type { Fact, FactDefinition, FactValue, SubjectKind } from '../facts/fact.ts'
import type { Options, OptionValues } from './option.ts'

type Facts = { readonly [name: string]: FactDefinition<unknown> }

/** Optional properties of a fact that a plugin reads. */
export interface FactDetails<Per extends SubjectKind, F extends Facts, O extends Options> {
  /** What the fact describes. It is read for each node, partition or other subject separately. Default `cluster`. */
  readonly per?: Per
  /** Description for reference pages. */
  readonly summary?: string
  /** Options. Users set them under `collectors` in the configuration, by fact ID. */
  readonly options?: O
  /** Facts of the cluster that are needed to read this one. */
  readonly facts?: F
  /** Names of fields of the value, at any depth, that are stored as `***`. */
  readonly secrets?: readonly string[]
  /**
   * Names of fields, at any depth, whose text contains no names, for example a state. They are not masked for their name, even if it is
   * `secret` or `auth`. A redacted capture keeps these fields. A value with other text is left out (RP1220), because redacted text cannot
   * be checked.
   */
  readonly plain?: readonly string[]
  /** Timeout for all subjects together, in milliseconds. Default 10000, at most 60000. */
  readonly timeoutMs?: number
}

/** What a function that reads a fact can use. */
export interface CollectorContext<F extends Facts, O extends Options> {
  readonly http: HttpClient
  /** The subject to read the fact for: `cluster`, or a node, address, partition or metadata key. */
  readonly subject: string
  readonly options: OptionValues<O>
  /** Fires when the timeout expires or the run ends early. */
  readonly signal: AbortSignalLike
  /** A fact of the cluster, collected or unavailable. The default subject is the whole cluster. */
  look<K extends keyof F>(name: K, subject?: string): Fact<FactValue<F[K]>>
}

/** How a fact of a plugin is read. */
export interface Collector {
  readonly fact: FactDefinition<unknown>
  readonly options: Options
  readonly facts: Facts
  readonly secrets: readonly string[]
  readonly timeoutMs: number
  /** Returns the value for one subject. If it throws an exception, the fact is unavailable. */
  collect(context: CollectorContext<Facts, Options>): Promise<unknown>
}

/** A fact that a plugin reads itself. */
export interface PluginFact<T, Per extends SubjectKind = SubjectKind> extends FactDefinition<T, Per> {
  readonly collector: Collector
}

/** A `PluginFact` in public types. It is not exported, so the declarations of a plugin that exports a fact spell it out. */
type DefinedFact<T, Per extends SubjectKind> = FactDefinition<T, Per> & {
  readonly collector: { [Name in keyof Collector]: Collector[Name] }
}

/**
 * Defines a fact that a plugin reads, for example from a service, a bucket or the Kubernetes API. It is read after the nodes, in parallel
 * with the facts of other plugins, and again when a finding that uses it is checked again. If `collect` throws an exception, the fact is
 * unavailable, and the checks that use it are unknown.
 * @param id The namespace of the plugin, a dot, and a name, for example `acme.deployments`.
 */
export const defineFact = <
  T,
  const F extends Facts = Record<never, never>,
  const O extends Options = Record<never, never>,
  const Per extends SubjectKind = 'cluster',
>(
  id: string,
  collect: (context: CollectorContext<F, O>) => Promise<T>,
  details: FactDetails<Per, F, O> = {},
): DefinedFact<T, Per> => {
  const { per = 'cluster' as Per, summary = '', plain, options = {}, facts = {}, secrets = [] } = details
  const fact = { id, per, summary, ...(plain === undefined ? {} : { plain }) }
  const collector: Collector = {
    fact,
    options,
    facts,
    secrets,
    timeoutMs: details.timeoutMs ?? 10_000,
    collect,
  }
  return Object.freeze({ ...fact, collector })
}

/** How a fact is read, if a plugin reads it. */
export const collectorOf = (fact: FactDefinition<unknown>): Collector | undefined =>
  'collector' in fact ? (fact as PluginFact<unknown>).collector : undefined

/** The part of AbortSignal that is used; this package does not depend on a platform. */
export interface AbortSignalLike {
  readonly aborted: boolean
  readonly reason: unknown
  /** Calls the listener when the signal fires. */
  addEventListener(type: 'abort', listener: () => void): void
  /** Removes the listener. */
  removeEventListener(type: 'abort', listener: () => void): void
}

/**
 * Reads over HTTP, with a deadline for each request. Within it, all methods except `answers` try up to four times after a failed connection
 * or the status 408, 429, 500, 502, 503 or 504, and obey `Retry-After`. Throws a PreflightError: RP5007 if there is no response, RP5008 if the response
 * cannot be used, RP5009 if a certificate is not trusted. Authorities and client certificates come from `collectors` in the configuration.
 */
export interface HttpClient {
  /** GET. Any status is a reply. */
  get(url: string, request?: HttpRequest): Promise<HttpReply>
  /** HEAD: a GET without the body. */
  head(url: string, request?: HttpRequest): Promise<HttpReply>
  /** The parsed body of a GET. Throws RP5008 unless the status is 2xx and the body is JSON. A path such as `/services` is read from the run's own Admin API. */
  json<T>(url: string, request?: HttpRequest): Promise<T>
  /**
   * The rows of a SQL query to the run's own Admin API, with the run's token, proxy, certificates and port-forward. Restate rejects queries that
   * would change data. Redirects are not followed.
   */
  sql<T>(query: string, request?: Pick<HttpRequest, 'timeoutMs'>): Promise<readonly T[]>
  /** The rows of a query to the Admin API at a URL. Only the run's own URL gets its token, unless the request has headers. Throws like `json`. */
  sql<T>(adminUrl: string, query: string, request?: HttpRequest): Promise<readonly T[]>
  /**
   * Whether a server responds with any status. False if the connection fails or times out. Tries HTTP/1 and HTTP/2 unless the request sets
   * a version.
   */
  answers(url: string, request?: HttpRequest): Promise<boolean>
}

/** Options of a request. */
export interface HttpRequest {
  /** Request headers. Their values are removed from facts. Credentials are not sent to another origin after a redirect. */
  readonly headers?: { readonly [name: string]: string }
  /** HTTP version. HTTP/2 also works without TLS, which Restate SDKs require. Default 1. */
  readonly httpVersion?: 1 | 2
  /** Timeout in milliseconds, for all attempts together. Default 5000. */
  readonly timeoutMs?: number
  /** Maximum size of the response body. Default 1 MiB. */
  readonly maxBytes?: number
}

/** An HTTP response with any status. */
export interface HttpReply {
  /** The URL after redirects. */
  readonly url: string
  readonly status: number
  /** Response headers, with lowercase names. */
  readonly headers: { readonly [name: string]: string }
  readonly text: string
  readonly tookMs: number
}
