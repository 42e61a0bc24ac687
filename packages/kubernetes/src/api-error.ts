import { type ErrorCode, PreflightError } from '@restate-preflight/core'
import { askedPauseMs, errorCodes, maskText } from '@restate-preflight/core/host'
import { type ApiRequest, permissionOf } from './api-request.ts'

/** The API of Kubernetes answered with an error. */
export class ApiError extends PreflightError {
  /** The HTTP status, for example 404 if the object does not exist, or 409 if it has changed. */
  readonly status: number
  /** After how many milliseconds the request can be repeated; null if the response does not say that. */
  readonly pauseMs: number | null

  constructor(request: ApiRequest, status: number, body: string, retryAfter?: string) {
    super(...described(request, status, reasonIn(body) ?? `HTTP ${status}`))
    this.status = status
    const isBusy = (status === 429 || status >= 500) && retryAfter !== undefined
    this.pauseMs = isBusy ? askedPauseMs(retryAfter, Date.now()) : null
  }
}

/** Whether the API of Kubernetes answered with this HTTP status. */
export const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof ApiError && error.status === status

const described = (request: ApiRequest, status: number, reason: string): readonly [ErrorCode, string] => {
  if (status === 401)
    return [errorCodes.loginToKubernetesFailed, 'Kubernetes does not accept the credentials.']
  // Admission and quotas also answer with 403. Only the authorizer names the user in this way.
  const [, user, verb] = /User "(.*?)" cannot (\w+) resource/.exec(reason) ?? []
  if (status === 403 && user !== undefined) {
    const permission = permissionOf(request).replace(/^\w+/, verb ?? request.verb)
    return [
      errorCodes.missingKubernetesPermission,
      `The Kubernetes user "${user}" lacks the permission to ${permission}.`,
    ]
  }
  return [
    errorCodes.kubernetesRequestFailed,
    `Kubernetes could not ${permissionOf(request)}: ${reason.replace(/\.$/, '')}.`,
  ]
}

/** The message of a `Status` object. Proxies answer with other text. */
const reasonIn = (body: string): string | undefined => {
  try {
    const { message } = JSON.parse(body) as { readonly message?: unknown }
    return typeof message === 'string' && message !== '' ? maskText(message) : undefined
  } catch {
    return undefined
  }
}
