import { once } from 'node:events'
import {
  connect,
  createServer,
  type ClientHttp2Session,
  type ServerHttp2Stream,
  type IncomingHttpHeaders,
} from 'node:http2'
import { connect as connectTcp, createServer as createTcpServer, type AddressInfo } from 'node:net'

/** Stands in front of a node and notes the path of every call. */
export interface RecordingProxy {
  readonly address: string
  readonly paths: string[]
  close(): void
}

/** Forwards gRPC calls, trailers included, and requests by HTTP/1.1. */
export const startRecordingProxy = async (target: string): Promise<RecordingProxy> => {
  const paths: string[] = []
  const open = (): ClientHttp2Session => connect(target).on('error', () => {})
  let upstream = open()
  const http2 = createServer()
  http2.on('stream', (stream: ServerHttp2Stream, headers) => {
    paths.push(String(headers[':path']))
    // Nodes close connections that answer their pings too late, as on a busy machine.
    if (upstream.closed || upstream.destroyed) upstream = open()
    pass(stream, headers, upstream)
  })
  const server = createTcpServer((socket) => {
    socket.on('error', () => {})
    socket.once('data', (first: Buffer) => {
      socket.pause()
      socket.unshift(first)
      const path = /^GET (\S+) HTTP\/1/.exec(first.toString('latin1'))?.[1]
      if (path === undefined) return void http2.emit('connection', socket)
      paths.push(path)
      const { hostname, port } = new URL(target)
      socket.pipe(connectTcp(Number(port), hostname).on('error', () => socket.destroy())).pipe(socket)
    })
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  return {
    address: `http://127.0.0.1:${port}`,
    paths,
    close: () => {
      upstream.destroy()
      server.close()
    },
  }
}

const pass = (
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  upstream: ClientHttp2Session,
): void => {
  const {
    ':path': path,
    ':method': method,
    te,
    'content-type': contentType,
    'grpc-timeout': timeout,
  } = headers
  const call = upstream.request({
    ':path': path,
    ':method': method,
    te: String(te ?? 'trailers'),
    'content-type': contentType ?? 'application/grpc',
    ...(timeout === undefined ? {} : { 'grpc-timeout': timeout }),
  })
  let trailers: Record<string, string | string[] | undefined> = {}
  const plain = (received: IncomingHttpHeaders) =>
    Object.fromEntries(Object.entries(received).filter(([name]) => !name.startsWith(':')))
  call.on('response', (received, flags) => {
    const endsHere = (flags & 1) !== 0
    if (stream.destroyed) return
    stream.respond(
      { ':status': received[':status'], ...plain(received) },
      { waitForTrailers: !endsHere, endStream: endsHere },
    )
  })
  call.on('trailers', (received) => {
    trailers = plain(received)
  })
  stream.on('wantTrailers', () => stream.sendTrailers(trailers))
  call.on('data', (chunk: Buffer) => stream.write(chunk))
  call.on('end', () => {
    if (!stream.destroyed) stream.end()
  })
  call.on('error', () => stream.close())
  stream.on('error', () => call.close())
  stream.on('close', () => call.close())
  stream.pipe(call)
}
