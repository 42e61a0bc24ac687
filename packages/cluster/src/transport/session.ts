import { errorRecord, type ErrorRecord } from '@restate-preflight/core'
import { type AbortCause, errorCodes, errorKind, type Passage } from '@restate-preflight/core/host'
import { rpcs, type QueryName, type Rpc, type RpcEffect } from '@restate-preflight/wire'
import type { Address } from '../address.ts'
import { classifyConnection, type SeenCertificate } from '../errors/connection.ts'
import { entranceOf, explained, isBlocked, type OpenWay } from '../passage.ts'
import type { TlsMaterial } from '../tls.ts'
import { callUnary, type RpcLimits, type CallOutcome } from './call.ts'
import type { Connection } from './connection.ts'
import { diagnose } from './diagnose.ts'
import { connectEarly, type EarlyConnection } from './early-connection.ts'
import { fetchMetrics } from './fetch-metrics.ts'
import { createLimiter, runWithin, type Limiter } from './limiter.ts'
import type { Meter } from './meter.ts'
import { askQuery, type QueryAnswer } from './query.ts'
import type { Reply } from './reply.ts'

export interface SessionOptions {
  /** The address that this machine can reach. Default: the address itself. */
  readonly reachedAt?: Address | undefined
  /** Asks a gateway for each new connection. */
  readonly openWay?: OpenWay | undefined
  /** Called for each new connection, because files can be renewed at any time. */
  readonly tls: () => Promise<TlsMaterial>
  readonly connectTimeoutMs: number
  readonly rpcTimeoutMs: number
  /** See `ClusterOptions`. */
  readonly connectsEarly?: boolean | undefined
  readonly global: Limiter
  readonly now: () => Date
}

/** The shared settings of all calls of a collection. */
export interface CallContext {
  readonly signal: AbortSignal
  readonly meter: Meter
  /** An additional limit for a group of calls. */
  readonly lane?: Limiter
  /** Asked when it is the turn of a call. If false, it is not sent. Default: always true. */
  readonly isNeeded?: () => boolean
}

/** The connection to one address of a node. */
export interface Session {
  readonly address: Address
  /** The certificate that the node presented; undefined without TLS, or before the first connection. */
  readonly certificate: SeenCertificate | undefined
  /** The IP address that has answered; undefined for a socket, a mapped address or a gateway. */
  readonly ip: string | undefined
  /** Sends an RPC as soon as the connection is open. Always resolves within the timeout. */
  call<Q, A>(rpc: Rpc<Q, A>, request: Q, context: CallContext): Promise<Reply<A>>
  /** Runs a predefined query, which only admin nodes support. Returns all rows or none. */
  query(name: QueryName, context: CallContext): Promise<Reply<QueryAnswer>>
  /** Fetches the metrics of the node in the Prometheus text format. */
  metrics(context: CallContext): Promise<Reply<string>>
  /** Called before another round of calls, so that failed connections are tried again, and new certificates are seen. */
  renew(): void
  close(): void
}

/** The same as in Restate. */
const messageSizeLimit = 32 << 20
const callsPerNode = 16

export const openSession = (address: Address, options: SessionOptions): Session => {
  /** With the IP address that answered, so that the metrics come from the same node as all other replies. */
  let resolved = options.reachedAt ?? address
  let passage: Passage<AbortSignal> | undefined
  const nodeLimiter = createLimiter(callsPerNode)
  let connection: Connection | undefined
  let tls: TlsMaterial = {}
  let certificate: SeenCertificate | undefined
  let connected: Promise<Connection | ErrorRecord> | undefined

  /** Whether a call got no answer. The host may be gone without a trace, and the name may now resolve to a different one. */
  let isSilent = false

  const close = () => {
    isSilent = false
    connection?.close()
    connection = undefined
    connected = undefined
  }

  /** Connects layer by layer first, because grpc-js does not say which layer failed. */
  const connect = async (signal: AbortSignal): Promise<Connection | ErrorRecord> => {
    const way = await options.openWay?.(signal)
    if (isBlocked(way)) return { ...way, target: address.url }
    passage = way
    const reachedAt = way === undefined ? (options.reachedAt ?? address) : entranceOf(way, address)
    const startedAt = performance.now()
    const timeoutMs = Math.ceil(Math.min(options.rpcTimeoutMs, options.connectTimeoutMs))
    const ending = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)])
    if (reachedAt.scheme === 'https') tls = await options.tls()
    const loading = import('./connection.ts')
    const openTo = async (ip: string | undefined): Promise<Connection> =>
      (await loading).openConnection({ ...reachedAt, ip }, tls, messageSizeLimit)
    let early: EarlyConnection | undefined
    const onOnlyIp = (ip: string): void => {
      if (options.connectsEarly === true && way === undefined)
        early = connectEarly(reachedAt.url, () => openTo(ip))
    }
    const [seen] = await Promise.all([diagnose(reachedAt, tls, ending, startedAt, onOnlyIp), loading])
    if (seen.obstacle.kind !== 'none') {
      early?.discard()
      if (way !== undefined) return explained(classifyConnection(address.url, seen), way, signal)
      const error = classifyConnection(reachedAt.url, seen)
      return reachedAt === address ? error : seenFrom(address, error)
    }
    certificate = seen.certificate
    resolved = { ...reachedAt, ip: seen.ip }
    connection = (await early?.take(ending)) ?? (await openTo(seen.ip))
    return connection
  }

  const send = async <A>(
    effect: RpcEffect,
    { signal, meter, lane, isNeeded }: CallContext,
    ask: (connection: Connection, limits: RpcLimits) => Promise<CallOutcome<A>>,
  ): Promise<Reply<A>> => {
    const startedAt = performance.now()
    let askedAt = options.now().toISOString()
    const refuse = (error: ErrorRecord): Reply<never> => ({
      ok: false,
      error,
      askedAt,
      gaveUpAt: options.now().toISOString(),
    })
    const reached = await (connected ??= connect(signal))
    if (signal.aborted) return refuse(endOfRun(signal))
    if ('code' in reached) return refuse(reached)
    const queuedAt = performance.now()
    return runWithin([...(lane === undefined ? [] : [lane]), nodeLimiter, options.global], async (leave) => {
      if (signal.aborted) return refuse(endOfRun(signal))
      if (isNeeded?.() === false) return refuse(errorRecord('RP6004', { target: address.url }))
      meter.sent(effect)
      const sentAt = performance.now()
      // Time in our own queue does not count as silence of the node.
      if (sentAt - queuedAt >= 1) askedAt = options.now().toISOString()
      const yielding = setTimeout(leave, silentTurnMs)
      const limits = {
        url: address.url,
        // The time that a gateway took is not silence of the node either.
        deadline: (passage === undefined ? startedAt + (sentAt - queuedAt) : sentAt) + options.rpcTimeoutMs,
        signal,
        messageSizeLimit,
        received: meter.received,
        heard: () => clearTimeout(yielding),
      }
      const outcome = await againIfBroken(() => ask(reached, limits), passage)
      clearTimeout(yielding)
      if (outcome.ok) {
        const tookMs = Math.round((performance.now() - sentAt) * 10) / 10
        return { ...outcome, askedAt, readAt: options.now().toISOString(), tookMs }
      }
      if (outcome.error.code === errorCodes.noAnswer) isSilent = true
      const error = signal.aborted ? outcome.error : await explained(outcome.error, passage, signal)
      return refuse(signal.aborted ? endOfRun(signal) : error)
    })
  }

  return {
    address,
    get certificate() {
      return certificate
    },
    get ip() {
      return (options.reachedAt ?? passage) === undefined ? resolved.ip : undefined
    },
    close,
    renew: () => {
      // Only a new connection shows whether a certificate was renewed.
      if (certificate !== undefined || isSilent || connection?.isUp() !== true) close()
    },
    call: (rpc, request, context) =>
      send(rpc.effect, context, (connection, limits) => callUnary(connection, rpc, request, limits)),
    query: (name, context) =>
      send(rpcs.query.effect, context, (connection, limits) => askQuery(connection, name, limits)),
    metrics: (context) => send('local-read', context, (_, limits) => fetchMetrics(resolved, tls, limits)),
  }
}

/** Port-forwards break without a fault of the node. All calls only read, and the second one opens a new connection. */
const againIfBroken = async <A>(
  ask: () => Promise<CallOutcome<A>>,
  passage: Passage<AbortSignal> | undefined,
): Promise<CallOutcome<A>> => {
  const outcome = await ask()
  return passage?.isForwarded === true && !outcome.ok && errorKind(outcome.error) === 'connection-failed'
    ? ask()
    : outcome
}

/** The error refers to the advertised address. The address that was actually used is added. */
const seenFrom = ({ url }: Address, error: ErrorRecord): ErrorRecord => ({
  ...error,
  target: url,
  message: `${url} is mapped to ${error.message}`,
  layers: [url, ...error.layers],
})

/** A call that waits this long gives its place to others, so that a few hung nodes do not delay all calls. */
const silentTurnMs = 1_000

/** Why the run ended. The reason is a timeout error of the host or of `AbortSignal.timeout`; everything else is an interruption. */
export const endOfRun = ({ reason }: AbortSignal): ErrorRecord =>
  reason === ('deadline' satisfies AbortCause) ||
  (reason instanceof DOMException && reason.name === 'TimeoutError')
    ? errorRecord('RP6001')
    : errorRecord('RP6002')
