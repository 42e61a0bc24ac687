import { PreflightError } from '@restate-preflight/core'
import { formatDuration, messageOf } from '@restate-preflight/core/host'
import { Client } from 'undici'
import { alsoTrusting } from '../tls.ts'
import { type Candidate, maskServerText } from './candidate.ts'
import { parseManifest, type UncheckedManifest } from './manifest.ts'

const accept = [2, 3, 4]
  .map((version) => `application/vnd.restate.endpointmanifest.v${version}+json`)
  .join(', ')
const maxMiB = 16

/** How far a failed request got. It is the `cause` of the error. */
interface Attempt {
  readonly status?: number | undefined
  readonly hasTimedOut?: boolean
}

/**
 * Reads the manifest of an endpoint from this machine, with the HTTP version that Restate uses. The request has the headers of the
 * candidate, and neither the token nor the client certificate for the cluster. Redirects are not followed.
 * @throws PreflightError RP4030
 */
export const discover = async (
  candidate: Candidate,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<UncheckedManifest> => {
  const { address, shown, headers } = candidate
  const failure = (reason: string, cause: Attempt = {}) =>
    new PreflightError('RP4030', maskServerText(reason, candidate), { target: shown, cause })
  if (address.startsWith('arn:')) throw failure('only Restate can call a Lambda function')
  const { origin, pathname } = new URL(address)
  const path = `${pathname.replace(/\/$/, '')}/discover`
  const client = new Client(origin, {
    ...clientOptions(candidate, timeoutMs),
    maxResponseSize: maxMiB * 2 ** 20,
  })
  const timeout = AbortSignal.timeout(timeoutMs)
  const stop = AbortSignal.any([signal, timeout])
  // The signal of a request does not end an attempt to connect.
  const end = () => void client.destroy()
  stop.addEventListener('abort', end)
  let status: number | undefined
  try {
    const response = await client.request({
      method: 'GET',
      path,
      headers: { ...headers, accept },
      signal: stop,
    })
    status = response.statusCode
    if (status !== 200) throw new Error(`HTTP ${status}`)
    const sdk = response.headers['x-restate-server']
    const manifest = parseManifest(await response.body.text(), 'the response')
    return { ...manifest, sdk: typeof sdk === 'string' ? sdk : null }
  } catch (error) {
    const reason = timeout.aborted ? `no response within ${formatDuration(timeoutMs)}` : reasonOf(error)
    throw failure(`GET ${origin}${path}: ${reason}`, { status, hasTimedOut: timeout.aborted })
  } finally {
    stop.removeEventListener('abort', end)
    await client.destroy()
  }
}

/**
 * Reads the manifest of a copy with either version of HTTP. The copy of a Lambda function, or one in a web framework, often supports only HTTP/1.1.
 * @throws PreflightError RP4035
 */
export const discoverCopy = async (
  copy: Candidate,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<{ readonly manifest: UncheckedManifest; readonly useHttp1: boolean }> => {
  const failures: (Attempt & { readonly reason: string })[] = []
  for (const useHttp1 of [false, true]) {
    try {
      return { manifest: await discover({ ...copy, useHttp1 }, timeoutMs, signal), useHttp1 }
    } catch (error) {
      const attempt = PreflightError.is(error) ? (error.cause as Attempt) : {}
      failures.push({ ...attempt, reason: messageOf(error) })
    }
  }
  // The attempt with the wrong version fails at once, so a response or a timeout comes from the right one.
  const failure =
    failures.find(({ status }) => status !== undefined) ??
    failures.find(({ hasTimedOut }) => hasTimedOut) ??
    failures[0]
  throw new PreflightError('RP4035', failure?.reason ?? '', {
    target: copy.shown,
    ...(failure?.status === 404 && {
      fix: `Add the path at which the copy serves Restate to its URL, such as ${new URL(copy.shown).origin}/restate.`,
    }),
  })
}

/** How this machine connects to a service. Without TLS, the HTTP version is not negotiated. */
export const clientOptions = (
  { address, ca, useHttp1 = false }: Candidate,
  timeoutMs: number,
): Client.Options => ({
  allowH2: !useHttp1,
  h2Options: { useH2c: !useHttp1 && new URL(address).protocol === 'http:' },
  connectTimeout: timeoutMs,
  connect: alsoTrusting(ca),
})

/** If all addresses of a host fail, the error has only a code. */
const reasonOf = (error: unknown): string => {
  const { message, code = '' } = error as NodeJS.ErrnoException
  return code === 'UND_ERR_RES_EXCEEDED_MAX_SIZE'
    ? `the response is larger than ${maxMiB} MiB`
    : message || code
}
