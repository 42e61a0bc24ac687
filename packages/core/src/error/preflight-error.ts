import { toAction, type Action, type ActionText } from '../steps/action.ts'
import { messageOf } from '../words/unknown-values.ts'
import { errorCatalogue, type ErrorCode } from './catalogue.ts'
import type { ErrorRecord } from '../model/error-record.ts'

interface ErrorDetails {
  readonly layers?: readonly string[]
  readonly target?: string | null
  /** Replaces the steps of the catalogue if there is better advice in this situation. */
  readonly fix?: ActionText
  readonly cause?: unknown
}

const brand = Symbol.for('@restate-preflight/core/PreflightError')

/**
 * Thrown for invalid usage and internal errors. Problems of a cluster are findings, and data that could not be read is an unavailable
 * fact. Neither is thrown.
 */
export class PreflightError extends Error implements ErrorRecord {
  readonly code: ErrorCode
  readonly layers: readonly string[]
  readonly target: string | null
  readonly actions?: readonly Action[]

  constructor(code: ErrorCode, message: string, details: ErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause })
    this.name = 'PreflightError'
    this.code = code
    this.layers = details.layers ?? []
    this.target = details.target ?? null
    if (details.fix !== undefined) this.actions = [toAction(details.fix)]
    Object.defineProperty(this, brand, { value: true })
  }

  /** Whether a value is a PreflightError, even from another copy of this package. */
  static is(value: unknown): value is PreflightError {
    return value instanceof Error && brand in value
  }
}

/** Creates an error as a value. The default `message` is the title from the catalogue. */
export const errorRecord = (
  code: ErrorCode,
  {
    layers = [],
    target = null,
    message = errorCatalogue[code].title,
    fix,
    ...evidence
  }: Omit<ErrorDetails, 'cause'> & Partial<Omit<ErrorRecord, 'code' | 'actions'>> = {},
): ErrorRecord => ({
  code,
  layers,
  target,
  message,
  ...evidence,
  ...(fix === undefined ? {} : { actions: [toAction(fix)] }),
})

/** Converts any thrown value to an error record. Everything except a PreflightError is an internal error. */
export const toErrorRecord = (thrown: unknown): ErrorRecord => {
  if (PreflightError.is(thrown)) {
    const { code, layers, target, message, actions } = thrown
    return { code, layers, target, message, ...(actions === undefined ? {} : { actions }) }
  }
  const message = messageOf(thrown)
  return errorRecord('RP9001', { message })
}
