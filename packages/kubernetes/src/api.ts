import { once } from 'node:events'
import { request as httpRequest, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http'
import { request as httpsRequest, type RequestOptions } from 'node:https'
import { text } from 'node:stream/consumers'
import { checkServerIdentity } from 'node:tls'
import { PreflightError } from '@restate-preflight/core'
import { ApiError } from './api-error.ts'
import { type ApiRequest, methods, pathOf } from './api-request.ts'
import { type Credentials, type Environment, loadCredentials } from './kubeconfig.ts'
import { distrustLogin, hasTerminal, logIn, type LoginProgram } from './login.ts'
import { retryWhileBusy } from './retry-after.ts'

/** The API of one Kubernetes cluster. It keeps no connection open. */
export interface KubernetesApi extends Credentials {
  /**
   * Sends a request, and returns the object in the response. Times in it are strings.
   * @throws PreflightError RP2501 or RP2502, or an {@link ApiError} with RP2502, RP2503 or RP2504.
   */
  request<T>(request: ApiRequest): Promise<T>
  /** In a terminal, waits until the user has answered the login program, so that no request times out. Requests report a failure. */
  promptForLogin(): Promise<void>
  /** How long each attempt of a request may take, in milliseconds. */
  readonly timeoutMs: number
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
 * Loads the credentials, but does not connect yet. The client provides TLS and proxies. Its generated classes for each resource
 * are not used: they are several times as large as the rest of this program.
 * @throws PreflightError RP1060, RP1061 or RP1062.
 */
export const openKubernetes = (options: KubernetesOptions = {}): KubernetesApi => {
  const { context, timeoutMs = 13_000, env = process.env } = options
  const credentials = loadCredentials(context, env)
  const { loginProgram } = credentials
  const api: KubernetesApi = {
    ...credentials,
    timeoutMs,
    request: async <T>(request: ApiRequest) =>
      (await retryWhileBusy(() => send(api, request), request.signal)) as T,
    promptForLogin: async () => {
      if (loginProgram !== undefined && hasTerminal())
        await logIn(loginProgram, timeoutMs).catch(() => undefined)
    },
  }
  return api
}

/**
 * The URL of the API, and the options with which Node.js connects and logs in.
 * @throws PreflightError RP2502.
 */
export const connectionTo = async (
  { config, loginProgram, impersonation, certifiedIp, timeoutMs }: KubernetesApi,
  signal: AbortSignal,
): Promise<{ readonly server: string; readonly options: RequestOptions }> => {
  const options: RequestOptions = {}
  if (certifiedIp !== undefined)
    options.checkServerIdentity = (_, certificate) => checkServerIdentity(certifiedIp, certificate)
  const apply = async (): Promise<void> => {
    if (loginProgram !== undefined) Object.assign(options, await optionsFrom(loginProgram, timeoutMs))
    await config.applyToHTTPSOptions(options)
    options.headers = { ...(options.headers as OutgoingHttpHeaders), ...impersonation }
  }
  await Promise.race([apply(), rejectOnAbort(signal)]).catch((cause: unknown) => {
    throw new PreflightError('RP2502', `Cannot log in to Kubernetes: ${reasonOf(cause)}.`, { cause })
  })
  return { server: config.getCurrentCluster()?.server.replace(/\/$/, '') ?? '', options }
}

const optionsFrom = async (program: LoginProgram, timeoutMs: number): Promise<RequestOptions> => {
  const { token, clientCertificateData: cert, clientKeyData: key } = await logIn(program, timeoutMs)
  return { cert, key, headers: token === undefined ? {} : { Authorization: `Bearer ${token}` } }
}

const send = async (api: KubernetesApi, request: ApiRequest): Promise<unknown> => {
  const outer = request.signal === undefined ? [] : [request.signal]
  // A login program has its own timeout.
  const ofLogin = api.loginProgram === undefined ? [AbortSignal.timeout(api.timeoutMs)] : []
  const { server, options: login } = await connectionTo(api, AbortSignal.any([...ofLogin, ...outer]))
  const deadline = AbortSignal.timeout(api.timeoutMs)
  const signal = AbortSignal.any([deadline, ...outer])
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
    if (statusCode === 401 && api.loginProgram !== undefined) distrustLogin(api.loginProgram)
    if (statusCode >= 300) throw new ApiError(request, statusCode, body, response.headers['retry-after'])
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
