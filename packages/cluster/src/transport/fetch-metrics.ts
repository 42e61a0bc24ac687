import type { IncomingMessage } from 'node:http'
import { errorRecord, type ErrorCode } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import type { Address } from '../address.ts'
import { type OutgoingRequest, request } from '../http/request.ts'
import { tlsOptionsFor, type TlsMaterial } from '../tls.ts'
import type { RpcLimits, CallOutcome } from './call.ts'

/** More than twenty times the current size. */
const maxBytes = 4 << 20

/** Fetches the metrics of a node from its fabric port. Never rejects. */
export const fetchMetrics = async (
  address: Address,
  tls: TlsMaterial,
  { url, deadline, signal, received }: RpcLimits,
): Promise<CallOutcome<string>> => {
  const failed = (code: ErrorCode, message: string): CallOutcome<string> => ({
    ok: false,
    error: errorRecord(code, { target: url, message, layers: [url, 'GET /metrics'] }),
  })
  const startedAt = performance.now()
  const result = await request(requestTo(address, tls), { timeoutMs: deadline - startedAt, signal }, read)
  if (!result.ok) {
    const waitedMs = Math.round(performance.now() - startedAt)
    return result.exceeded === null
      ? failed(errorCodes.connectionClosed, `${url} closed the connection before it answered GET /metrics`)
      : failed(errorCodes.noAnswer, `${url} accepted GET /metrics but did not answer within ${waitedMs} ms`)
  }
  if (result.value === null)
    return failed(
      errorCodes.replyTooLarge,
      `the reply of ${url} to GET /metrics exceeds the limit of ${maxBytes / 2 ** 20} MiB`,
    )
  const { status, bytes } = result.value
  received(bytes.length)
  if (status === 200) return { ok: true, value: bytes.toString('utf8') }
  return failed(
    status === 404 ? errorCodes.notImplemented : errorCodes.notFabricPort,
    `${url} answers GET /metrics with HTTP status ${status}`,
  )
}

const requestTo = (address: Address, tls: TlsMaterial): OutgoingRequest => {
  const { url, scheme, host, port, socketPath, ip } = address
  return {
    protocol: `${scheme}:`,
    host: ip ?? host,
    port,
    path: '/metrics',
    ...tlsOptionsFor(address, tls),
    ...(ip === undefined ? {} : { headers: { host: URL.parse(url)?.host ?? host } }),
    socketPath,
    agent: false,
  }
}

/** Null if the body exceeds the limit. */
const read = async (
  response: IncomingMessage,
): Promise<{ readonly status: number; readonly bytes: Buffer } | null> => {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of response as AsyncIterable<Buffer>) {
    chunks.push(chunk)
    size += chunk.length
    if (size > maxBytes) return null
  }
  return { status: response.statusCode ?? 0, bytes: Buffer.concat(chunks) }
}
