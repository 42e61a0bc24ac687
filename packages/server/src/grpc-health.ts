import { promisify } from 'node:util'
import {
  Server,
  ServerCredentials,
  ServerInterceptingCall,
  type ServerInterceptor,
  type ServerUnaryCall,
  type ServerWritableStream,
  type sendUnaryData,
  status,
} from '@grpc/grpc-js'
import type { Listen } from '@restate-preflight/config'
import { timingSafeEqual } from 'hono/utils/buffer'
import { type Listening, type TlsFiles, cannotListen } from './http/listen.ts'

/** How often watchers are updated, so that outdated results are noticed without new ones. */
const refreshMs = 1_000

interface GrpcHealthInput {
  readonly listen: Listen
  readonly tls: TlsFiles
  readonly token: string | null
  /** The names of the clusters, and whether they are healthy. Null: not checked yet. */
  readonly healths: () => ReadonlyMap<string, boolean | null>
}

/**
 * Serves `grpc.health.v1` with one service for each cluster. The service with an empty name is this process.
 * @throws PreflightError RP1025 if the address is not available.
 */
export const serveGrpcHealth = async (input: GrpcHealthInput): Promise<Listening> => {
  const {
    listen: { host, port },
    tls,
    token,
    healths,
  } = input
  const server = new Server(token === null ? {} : { interceptors: [requireToken(token)] })
  const { service } = await import('grpc-health-check')
  const { methods, refresh } = createHealthService(healths)
  server.addService(service, methods)
  const timer = setInterval(refresh, refreshMs)
  const address = `${host.includes(':') ? `[${host}]` : host}:${port}`
  const actual = await promisify(server.bindAsync.bind(server))(address, credentialsOf(tls)).catch(
    (cause: unknown) => {
      clearInterval(timer)
      throw cannotListen(host, port, cause)
    },
  )
  return {
    url: `${host}:${actual}`,
    [Symbol.asyncDispose]: async () => {
      clearInterval(timer)
      server.forceShutdown()
    },
  }
}

interface HealthRequest {
  readonly service: string
}

interface HealthResponse {
  readonly status: 'SERVING' | 'NOT_SERVING' | 'UNKNOWN' | 'SERVICE_UNKNOWN'
}

type Watcher = ServerWritableStream<HealthRequest, HealthResponse>

/** The implementation in `grpc-health-check` cannot remove a service. */
const createHealthService = (healths: GrpcHealthInput['healths']) => {
  const readStatuses = (): ReadonlyMap<string, HealthResponse> => {
    const statuses = new Map<string, HealthResponse>([['', { status: 'SERVING' }]])
    for (const [name, healthy] of healths())
      statuses.set(name, { status: healthy === null ? 'UNKNOWN' : healthy ? 'SERVING' : 'NOT_SERVING' })
    return statuses
  }
  const lastSent = new Map<Watcher, HealthResponse['status'] | null>()
  const refresh = (): void => {
    if (lastSent.size === 0) return
    const statuses = readStatuses()
    for (const [watcher, last] of lastSent) {
      const now = statuses.get(watcher.request.service) ?? { status: 'SERVICE_UNKNOWN' }
      if (now.status !== last) watcher.write(now)
      lastSent.set(watcher, now.status)
    }
  }
  const methods = {
    check: (
      { request }: ServerUnaryCall<HealthRequest, HealthResponse>,
      reply: sendUnaryData<HealthResponse>,
    ) => {
      const found = readStatuses().get(request.service)
      if (found === undefined) reply({ code: status.NOT_FOUND, details: 'no cluster has this name' })
      else reply(null, found)
    },
    list: (_: unknown, reply: sendUnaryData<object>) =>
      reply(null, { statuses: Object.fromEntries(readStatuses()) }),
    watch: (watcher: Watcher) => {
      lastSent.set(watcher, null)
      watcher.on('cancelled', () => lastSent.delete(watcher))
      refresh()
    },
  }
  return { methods, refresh }
}

const credentialsOf = ({ ca, cert, key }: TlsFiles): ServerCredentials =>
  cert === undefined || key === undefined
    ? ServerCredentials.createInsecure()
    : ServerCredentials.createSsl(
        ca === undefined ? null : Buffer.from(ca),
        [{ cert_chain: Buffer.from(cert), private_key: Buffer.from(key) }],
        ca !== undefined,
      )

const requireToken =
  (token: string): ServerInterceptor =>
  (_, call) =>
    new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (metadata, accept) => {
            const [given = ''] = metadata.get('authorization')
            void timingSafeEqual(String(given), `Bearer ${token}`).then((isValid) => {
              if (isValid) accept(metadata)
              else call.sendStatus({ code: status.UNAUTHENTICATED, details: 'a valid token is required' })
            })
          },
        }),
    })
