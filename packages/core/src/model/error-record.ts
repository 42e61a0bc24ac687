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

/** Whether the cluster sees a node as alive, but this machine cannot reach it. */
export const isOutOfReach = ({ code }: Pick<ErrorRecord, 'code'>): boolean => code === 'RP6006'

/** Whether the node was not asked, because `--single-address` was given. */
export const isSkipped = ({ code }: Pick<ErrorRecord, 'code'>): boolean => code === 'RP6005'

/** Whether a fact is not in a snapshot, because its run or capture did not ask for it. */
export const wasNotRequested = ({ code }: Pick<ErrorRecord, 'code'>): boolean =>
  code === 'RP6003' || code === 'RP1210'

/** Whether the run ended before the answer came, by its timeout or a signal. */
export const wasCutShort = ({ code }: Pick<ErrorRecord, 'code'>): boolean =>
  code === 'RP6001' || code === 'RP6002'

/** Whether the services were left out on purpose, for example because the cluster has not started yet. */
export const areServicesLeftOut = ({ code }: Pick<ErrorRecord, 'code'>): boolean => code === 'RP4023'

/** Whether the ingress, or a proxy before it, has answered with 401 or 403. */
export const isIngressDenied = ({ code }: Pick<ErrorRecord, 'code'>): boolean => code === 'RP2403'

/**
 * The reason for `unknown` if too few nodes answered: the error of a node that only this machine cannot reach, if there is one, or
 * else the given reason. Targets that are only out of reach are skipped and do not prevent the gate from passing.
 */
export const whyNotAsked = (
  missing: ReadonlyMap<string, ErrorRecord>,
  reason: string,
): ErrorRecord | string => [...missing.values()].find(isOutOfReach) ?? reason
