import { once } from 'node:events'
import { get as getHttp, type IncomingMessage } from 'node:http'
import { get as getHttps } from 'node:https'
import { errorRecord, type ErrorCode } from '@restate-preflight/core'
import type { Address } from '../address.ts'
import { tlsOptionsFor, type TlsMaterial } from '../tls.ts'
import type { CallLimits, CallOutcome } from './call.ts'

/** More than twenty times the current size. */
const maxBytes = 4 << 20

/**
 * Fetches the metrics of a node from its fabric port over HTTP/1.1. Never rejects. Does not use `fetch`, which does not support
 * client certificates.
 */
export const fetchMetrics = async (
  address: Address,
  tls: TlsMaterial,
  { url, deadline, signal, received }: CallLimits,
): Promise<CallOutcome<string>> => {
  const failed = (code: ErrorCode, message: string): CallOutcome<string> => ({
    ok: false,
    error: errorRecord(code, { target: url, message, layers: [url, 'GET /metrics'] }),
  })
  const startedAt = performance.now()
  const late = AbortSignal.timeout(Math.max(1, Math.ceil(deadline - startedAt)))
  try {
    const get = address.scheme === 'https' ? getHttps : getHttp
    const { socketPath, ip } = address
    const request = get(`${socketPath === undefined ? address.url : 'http://localhost'}/metrics`, {
      ...tlsOptionsFor(address, tls),
      ...(socketPath === undefined ? {} : { socketPath }),
      ...(ip === undefined ? {} : { hostname: ip, headers: { host: new URL(address.url).host } }),
      agent: false,
      signal: AbortSignal.any([signal, late]),
    })
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    const chunks: Buffer[] = []
    let size = 0
    for await (const chunk of response as AsyncIterable<Buffer>) {
      chunks.push(chunk)
      size += chunk.length
      if (size > maxBytes)
        return failed(
          'RP3003',
          `the reply of ${url} to GET /metrics exceeds the limit of ${maxBytes / 2 ** 20} MiB`,
        )
    }
    received(size)
    const { statusCode } = response
    if (statusCode === 200) return { ok: true, value: Buffer.concat(chunks).toString('utf8') }
    return failed(
      statusCode === 404 ? 'RP3002' : 'RP2303',
      `${url} answers GET /metrics with HTTP status ${statusCode}`,
    )
  } catch {
    const waitedMs = Math.round(performance.now() - startedAt)
    return late.aborted
      ? failed('RP3001', `${url} accepted GET /metrics but did not answer within ${waitedMs} ms`)
      : failed('RP2104', `${url} closed the connection before it answered GET /metrics`)
  }
}
