import { isIPv6 } from 'node:net'
import {
  Client,
  connectivityState,
  credentials,
  Metadata,
  status as codes,
  type ServiceError,
  type StatusObject,
} from '@grpc/grpc-js'
import { counted } from '@restate-preflight/core'
import type { Address } from '../address.ts'
import { noContentType } from '../errors/classify.ts'
import { tlsOptionsFor, type TlsMaterial } from '../tls.ts'

/** A gRPC connection to one node. It reconnects by itself. */
export interface Connection {
  /** Sends one message and collects the answer: one message for a unary call. Never rejects. */
  exchange(path: string, message: Uint8Array, limits: ExchangeLimits): Promise<Ended>
  /** Connects without a request. Resolves when the attempt has ended, to whether it has succeeded. */
  connect(): Promise<boolean>
  isUp(): boolean
  close(): void
}

export interface ExchangeLimits {
  /** On the clock of `performance.now()`. An answer that has begun may take as long again. */
  readonly deadline: number
  readonly signal: AbortSignal
  /** Bytes of all messages of an answer together. */
  readonly messageSizeLimit: number
  /** Number of messages in an answer. Default: 1. */
  readonly maxMessages?: number
  /** Called when an answer begins. */
  readonly heard?: () => void
}

/** How a call ended. */
export interface Ended {
  /** The gRPC status code. */
  readonly status: number
  readonly details: string
  /** Of the response; null if there was none. */
  readonly contentType: string | null
  /** The metadata leader, as named by a member that is not the leader; null if it names none. */
  readonly leader: string | null
  /** The Date header of the response; null if there is none. */
  readonly date: string | null
  readonly messages: readonly Uint8Array[]
}

/** Import this module only when a node is contacted: loading grpc-js takes a while. */
export const openConnection = (address: Address, tls: TlsMaterial, messageSizeLimit: number): Connection => {
  const { url, host, port, socketPath, ip = host } = address
  const target =
    socketPath === undefined ? `dns:${isIPv6(ip) ? `[${ip}]` : ip}:${port}` : `unix:${socketPath}`
  const client = new Client(target, credentialsFor(address, tls), {
    ...channelOptions,
    // Proxies can route by name. Empty for a socket, which is the same as the default.
    'grpc.default_authority': new URL(url).host,
    'grpc.max_receive_message_length': messageSizeLimit,
    'grpc.ssl_target_name_override': tlsOptionsFor(address, tls).servername ?? anyServerName,
  })
  return {
    exchange: (path, message, limits) => exchange(client, path, message, limits),
    connect: () => connect(client),
    isUp: () => isUp(client),
    close: () => client.close(),
  }
}

const connect = async (client: Client): Promise<boolean> => {
  const channel = client.getChannel()
  let state = channel.getConnectivityState(true)
  do {
    await new Promise((resolve) => channel.watchConnectivityState(state, Infinity, resolve))
    state = channel.getConnectivityState(false)
  } while (state === connectivityState.CONNECTING)
  return state === connectivityState.READY
}

const isUp = (client: Client): boolean =>
  client.getChannel().getConnectivityState(false) === connectivityState.READY

const channelOptions = {
  'grpc.primary_user_agent': 'restate-preflight',
  // Nodes are contacted directly, even if http_proxy is set.
  'grpc.enable_http_proxy': 0,
  // Do not look for a TXT record that configures how to call a node.
  'grpc.service_config_disable_resolution': 1,
  // Do not inherit the back-off of a connection that was closed.
  'grpc.use_local_subchannel_pool': 1,
  // Nothing reads these statistics of channels and calls.
  'grpc.enable_channelz': 0,
  // The default of 64 KiB would cost large replies many round trips.
  'grpc-node.flow_control_window': 4 << 20,
}

/** grpc-js would send an IP address as the server name, which TLS does not allow. */
const anyServerName = 'localhost'

const credentialsFor = (address: Address, tls: TlsMaterial) => {
  if (address.scheme === 'http') return credentials.createInsecure()
  const { ca = null, key = null, cert = null, checkServerIdentity } = tlsOptionsFor(address, tls)
  return credentials.createSsl(ca, key, cert, { checkServerIdentity })
}

const exchange = (
  client: Client,
  path: string,
  message: Uint8Array,
  { deadline, signal, messageSizeLimit, maxMessages = 1, heard }: ExchangeLimits,
): Promise<Ended> =>
  new Promise((resolve) => {
    const timeoutMs = Math.max(1, Math.ceil(deadline - performance.now()))
    const headers = new Metadata()
    // With its own `deadline`, grpc-js would end a call while a large answer is still arriving.
    headers.set('grpc-timeout', `${timeoutMs}m`)
    const stream = client.makeServerStreamRequest(path, Buffer.from, (bytes) => bytes, message, headers)

    const messages: Buffer[] = []
    let size = 0
    let response: Metadata | undefined
    let givenUp: Pick<StatusObject, 'code' | 'details'> | undefined
    const giveUp = (code: codes, details: string) => {
      givenUp ??= { code, details }
      stream.cancel()
    }
    const finish = ({ code, details, metadata }: StatusObject) => {
      clearTimeout(timer)
      signal.removeEventListener('abort', onAbort)
      // A connection that broke in the middle of an answer has brought none.
      const received = isUp(client) && response !== undefined ? response : metadata
      const isResponse = Object.keys(received.getMap()).length > 0
      resolve({
        status: givenUp?.code ?? code,
        details: givenUp?.details ?? details,
        contentType: textIn(received, 'content-type') ?? (isResponse ? noContentType : null),
        leader: textIn(metadata, 'x-restate-known-leader'),
        date: textIn(received, 'date'),
        messages,
      })
    }
    const timer = setTimeout(
      () => giveUp(codes.DEADLINE_EXCEEDED, 'no answer before the deadline'),
      timeoutMs,
    )
    const onAbort = () => giveUp(codes.CANCELLED, 'the run has ended')

    stream.on('metadata', (received: Metadata) => {
      response = received
      timer.refresh()
      heard?.()
    })
    stream.on('data', (bytes: Buffer) => {
      if (givenUp !== undefined) return
      messages.push(bytes)
      size += frameBytes + bytes.length
      if (size > messageSizeLimit) giveUp(codes.OUT_OF_RANGE, pastLimit(`${messageSizeLimit / 2 ** 20} MiB`))
      if (messages.length > maxMessages)
        giveUp(codes.OUT_OF_RANGE, pastLimit(counted(maxMessages, 'message')))
      // Only the first message extends the deadline. Otherwise, a slow stream would never reach it.
      if (messages.length === 1 && bytes.length > 0) timer.refresh()
    })
    stream.on('error', (error: ServiceError) => finish(error))
    stream.on('end', () => finish({ code: codes.OK, details: '', metadata: new Metadata() }))
    signal.addEventListener('abort', onAbort, { once: true })
    if (signal.aborted) onAbort()
  })

const pastLimit = (limit: string): string => `the reply exceeds the limit of ${limit}`

/** The header of each message. */
const frameBytes = 5

const textIn = (headers: Metadata, name: string): string | null => headers.get(name)[0]?.toString() ?? null
