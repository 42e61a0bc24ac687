import { once } from 'node:events'
import { request as httpRequest, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http'
import { request as httpsRequest, type RequestOptions } from 'node:https'
import { text } from 'node:stream/consumers'
import { PreflightError } from '@restate-preflight/core'
import { ApiError } from './api-error.ts'
import { type ApiRequest, methods, pathOf } from './api-request.ts'
import { type Credentials, type Environment, loadCredentials } from './kubeconfig.ts'

/** The API of one Kubernetes cluster. It keeps no connection open. */
export interface KubernetesApi extends Credentials {
  /**
   * Sends a request, and returns the object in the response. Times in it are strings.
   * @throws PreflightError RP2501 or RP2502, or an {@link ApiError} with RP2502, RP2503 or RP2504.
   */
  request<T>(request: ApiRequest): Promise<T>
}

/** Which Kubernetes cluster to use. */
export interface KubernetesOptions {
  /** Default: the current context of the kubeconfig, or else the service account of the pod. */
  readonly context?: string | undefined
  /** For each request. Default: 13000. */
  readonly timeoutMs?: number
  /** Default: that of the process. */
  readonly env?: Environment
}

/**
 * Loads the credentials, but does not connect yet. The client provides TLS, proxies and logins. Its generated classes for each resource
 * are not used: they are several times as large as the rest of this program.
 * @throws PreflightError RP1060, RP1061 or RP1062.
 */
export const openKubernetes = (options: KubernetesOptions = {}): KubernetesApi => {
  const { context, timeoutMs = 13_000, env = process.env } = options
  const credentials = loadCredentials(context, env)
  return {
    ...credentials,
    request: async <T>(request: ApiRequest) => (await send(credentials, request, timeoutMs)) as T,
  }
}

/**
 * The URL of the API, and the options with which Node.js connects and logs in.
 * @throws PreflightError RP2502.
 */
export const connectionTo = async (
  { config }: Credentials,
  signal: AbortSignal,
): Promise<{ readonly server: string; readonly options: RequestOptions }> => {
  const options: RequestOptions = {}
  await Promise.race([config.applyToHTTPSOptions(options), rejectOnAbort(signal)]).catch((cause: unknown) => {
    const reason = reasonOf(cause) || 'the login program of the kubeconfig failed without a message'
    throw new PreflightError('RP2502', `Cannot log in to Kubernetes: ${reason}.`, { cause })
  })
  return { server: config.getCurrentCluster()?.server.replace(/\/$/, '') ?? '', options }
}

const send = async (credentials: Credentials, request: ApiRequest, timeoutMs: number): Promise<unknown> => {
  const deadline = AbortSignal.timeout(timeoutMs)
  const signal = AbortSignal.any([deadline, ...(request.signal === undefined ? [] : [request.signal])])
  const { server, options: login } = await connectionTo(credentials, signal)
  const options: RequestOptions = {
    ...login,
    method: methods[request.verb],
    headers: {
      ...(login.headers as OutgoingHttpHeaders),
      accept: 'application/json',
      'content-type': request.verb === 'patch' ? 'application/merge-patch+json' : 'application/json',
    },
    signal,
  }
  try {
    const outgoing = (server.startsWith('https:') ? httpsRequest : httpRequest)(
      server + pathOf(request),
      options,
    )
    outgoing.end(request.body === undefined ? undefined : JSON.stringify(request.body))
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage]
    const { statusCode = 0 } = response
    const body = await text(response)
    for (const warning of response.headersDistinct['warning'] ?? []) request.onWarning?.(warning)
    if (statusCode >= 300) throw new ApiError(request, statusCode, body)
    return JSON.parse(body)
  } catch (cause) {
    if (cause instanceof ApiError) throw cause
    const reason = reasonOf(deadline.aborted ? deadline.reason : cause)
    throw new PreflightError('RP2501', `Cannot reach Kubernetes at ${server}: ${reason}.`, { cause })
  }
}

const rejectOnAbort = async (signal: AbortSignal): Promise<void> => {
  if (!signal.aborted) await once(signal, 'abort')
  signal.throwIfAborted()
}

/** The text of an error, as the end of a sentence. */
export const reasonOf = (error: unknown): string => {
  if (error instanceof AggregateError) return reasonOf(error.errors[0])
  if (!(error instanceof Error)) return String(error)
  return error.name === 'TimeoutError' ? 'no answer in time' : error.message.trim().replace(/\.$/, '')
}
