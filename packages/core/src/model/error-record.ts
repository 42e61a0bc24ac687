import type { Action } from '../steps/action.ts'

/**
 * An error as a value in facts, reports and files. `layers` starts with the outermost layer, for example
 * `['TCP 127.0.0.1:5122', 'connection refused']`.
 */
export interface ErrorRecord {
  /** `RP` and four digits; the first digit is the layer. See the catalogue. */
  readonly code: string
  readonly layers: readonly string[]
  /** The affected node, address, file, plugin or check; null if it is the whole run. */
  readonly target: string | null
  readonly message: string
  /** The gRPC status of the failed call, for example `UNAVAILABLE`. */
  readonly grpcStatus?: string
  /** The address of the node that the queried node contacted itself. */
  readonly peer?: string
  /** The part of the connection that failed, for example `TLS: the certificate is not trusted`. */
  readonly failedLayer?: string
  /** How to fix this error, in steps. If not set, the steps of its code apply: see `actionsFor`. */
  readonly actions?: readonly Action[]
}
