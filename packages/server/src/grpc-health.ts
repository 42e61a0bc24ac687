import { promisify } from 'node:util'
import {
  Server,
  ServerCredentials,
  ServerInterceptingCall,
  type ServerInterceptor,
  status,
} from '@grpc/grpc-js'
import type { Listen } from '@restate-preflight/config'
import { timingSafeEqual } from 'hono/utils/buffer'
import { type Listening, type TlsFiles, cannotListen } from './http/listen.ts'

/** How often the status is updated, so that outdated results are noticed without new ones. */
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
  const { HealthImplementation } = await import('grpc-health-check')
  const health = new HealthImplementation({ '': 'SERVING' })
  const known = new Map<string, string>()
  const refresh = () => {
    for (const [name, healthy] of healths()) {
      const now = healthy === null ? 'UNKNOWN' : healthy ? 'SERVING' : 'NOT_SERVING'
      // Each call also notifies the watchers.
      if (known.get(name) !== now) health.setStatus(name, now)
      known.set(name, now)
    }
  }
  refresh()
  health.addToServer(server)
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
