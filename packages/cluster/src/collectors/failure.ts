import { PreflightError, type ErrorCode } from '@restate-preflight/core'
import { errorCodes, formatDuration } from '@restate-preflight/core/host'
import { classifyConnection, diagnosisOf } from '../errors/connection.ts'

interface FailedFetch {
  readonly fact: string
  /** The request: `GET http://a/b`. */
  readonly what: string
  /** `host:port`. */
  readonly target: string
  readonly timeoutMs: number
  readonly error: unknown
  readonly timedOut: boolean
}

/** RP5007 if there was no response, with the layer that failed; RP5009 if client or server is not trusted. */
export const failureOf = ({
  fact,
  what,
  target,
  timeoutMs,
  error,
  timedOut,
}: FailedFetch): PreflightError => {
  if (PreflightError.is(error)) return error
  if (timedOut)
    return failure(
      errorCodes.externalServiceSilent,
      fact,
      what,
      target,
      `no response within ${timeoutMs} ms`,
      error,
    )
  const { code, layers } = classifyConnection(target, diagnosisOf(rootOf(error)))
  return failure(
    untrusted.includes(code) ? errorCodes.externalTlsFailed : errorCodes.externalServiceSilent,
    fact,
    what,
    target,
    layers.at(-1) ?? '',
    error,
  )
}

/** The collector ended while the request was still running. */
export const canceled = (fact: string, what: string, target: string): PreflightError =>
  failure(
    errorCodes.externalServiceSilent,
    fact,
    what,
    target,
    'canceled because the collector ended first (a timeout, an error, or a missing `await`)',
  )

/** There was a response, but it cannot be used. */
export const unusable = (fact: string, what: string, target: string, reason: string): PreflightError =>
  failure(errorCodes.unusableExternalResponse, fact, what, target, reason)

/** The status of a response is not 2xx. */
export const describeStatus = (
  fact: string,
  what: string,
  target: string,
  status: number,
): PreflightError => {
  const { meaning, fix } = explainStatus(fact, target, status)
  const reason = `status ${status}${meaning}`
  return new PreflightError('RP5008', `${what}: ${reason}`, {
    target,
    layers: [`collector ${fact}`, what, reason],
    fix,
  })
}

/** The server asks for a pause that ends after the deadline of the request. */
export const describePause = (
  fact: string,
  what: string,
  target: string,
  pauseMs: number,
): PreflightError => {
  const pause = formatDuration(Math.ceil(pauseMs / 1_000) * 1_000)
  const reason = `the service asks to wait for ${pause} (Retry-After)`
  return new PreflightError('RP5008', `${what}: ${reason}`, {
    target,
    layers: [`collector ${fact}`, what, reason],
    fix: `Try again in ${pause}. A gate does so by itself with --wait.`,
  })
}

/** Whether a request had no response, although neither side has refused a certificate. */
export const isUnanswered = (error: unknown): boolean =>
  PreflightError.is(error) &&
  (error.code === errorCodes.externalServiceSilent || error.code === errorCodes.adminApiNotReachable)

const explainStatus = (
  fact: string,
  target: string,
  status: number,
): { readonly meaning: string; readonly fix: string } => {
  if (status === 401 || status === 403)
    return {
      meaning: ', the credentials are missing or were not accepted',
      fix: `Check the credentials that the collector of ${fact} sends: its options under \`collectors\`, or the variable that it reads.`,
    }
  if (status === 429)
    return {
      meaning: ', the service limits requests',
      fix: `Try again later, or ask the owner of ${target} for a higher rate limit.`,
    }
  if (status === 408 || status >= 500)
    return {
      meaning: ', the service is failing',
      fix: `Try again later. If the error persists, contact the owner of ${target}.`,
    }
  const subject = [400, 406, 415, 422].includes(status) ? 'parameters and headers' : 'address'
  return { meaning: '', fix: `Check the ${subject} that the collector of ${fact} uses.` }
}

/** Errors of a connection in which one side does not trust the other. */
const untrusted: readonly string[] = [
  errorCodes.certificateNotTrusted,
  errorCodes.certificateForAnotherHost,
  errorCodes.certificateOutOfDate,
  errorCodes.clientCertificateRejected,
]

const failure = (
  code: ErrorCode,
  fact: string,
  what: string,
  target: string,
  reason: string,
  cause?: unknown,
): PreflightError =>
  new PreflightError(code, `${what}: ${reason}`, {
    target,
    layers: [`collector ${fact}`, what, reason],
    cause,
  })

/** fetch wraps the error of the operating system or OpenSSL. */
const rootOf = (error: unknown): unknown =>
  error instanceof Error && error.cause instanceof Error ? rootOf(error.cause) : error
