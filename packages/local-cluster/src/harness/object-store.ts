import type { AddressInfo } from 'node:net'

/** A server with the protocol of S3 that keeps its objects in memory, on 127.0.0.1 only. */
export interface ObjectStore extends AsyncDisposable {
  /** The settings of the section `[worker.snapshots]` for this store. */
  readonly settings: Readonly<Record<string, string | boolean>>
  /** Rejects all requests, until it goes on. */
  pause(): void
  /** Denies all writes, as with credentials that may only read, until it goes on. */
  denyWrites(): void
  /** Leaves all requests unanswered, until it goes on. */
  hang(): void
  resume(): void
}

/** Starts an object store with an empty bucket. */
export const startObjectStore = async (): Promise<ObjectStore> => {
  // Few tests need this large package.
  const { buildApp } = await import('fauxqs')
  // `startFauxqs` would listen on all interfaces.
  const server = buildApp({ logger: false })
  let isPaused = false
  let isReadOnly = false
  let resumed: PromiseWithResolvers<void> | undefined
  server.addHook('preHandler', async (request, reply) => {
    await resumed?.promise
    if (isPaused) return reply.code(503).send()
    if (isReadOnly && request.method === 'PUT') return reply.code(403).send()
  })
  await server.listen({ host: '127.0.0.1', port: 0 })
  const { port } = server.server.address() as AddressInfo
  const url = `http://127.0.0.1:${port}`
  const created = await fetch(`${url}/snapshots`, { method: 'PUT' })
  if (!created.ok) throw new Error(`the bucket could not be created: HTTP ${created.status}`)
  return {
    settings: {
      destination: 's3://snapshots/cluster',
      'aws-endpoint-url': url,
      'aws-allow-http': true,
      'aws-region': 'us-east-1',
      'aws-access-key-id': 'test',
      'aws-secret-access-key': 'test',
    },
    pause: () => {
      isPaused = true
    },
    denyWrites: () => {
      isReadOnly = true
    },
    hang: () => {
      resumed = Promise.withResolvers()
    },
    resume: () => {
      resumed?.resolve()
      isPaused = false
      isReadOnly = false
    },
    [Symbol.asyncDispose]: async () => {
      resumed?.resolve()
      await server.close()
    },
  }
}

/** The settings as environment variables of a server. */
export const snapshotSettings = ({ settings }: ObjectStore): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [
      `RESTATE_WORKER__SNAPSHOTS__${name.toUpperCase().replaceAll('-', '_')}`,
      String(value),
    ]),
  )
