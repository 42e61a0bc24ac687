import { lookup } from 'node:dns/promises'
import { connect as connectTcp, isIP, type Socket } from 'node:net'
import { connect as connectTls, type TLSSocket } from 'node:tls'
import type { Address } from '../address.ts'
import type { Diagnosis, Obstacle, SeenCertificate, ConnectionStage } from '../errors/connection.ts'
import { tlsOptionsFor, type TlsMaterial } from '../tls.ts'

/**
 * Connects layer by layer to find out which one fails. The gRPC client returns only one text for all layers, and does not report its
 * progress when it times out: a stopped process accepts TCP connections, a firewall does not. No request is sent. After the HTTP/2
 * preface, it only waits for the first bytes.
 *
 * Never rejects. When `signal` fires, it resolves with the layer that did not answer. `startedAt`, on the clock of
 * `performance.now()`, is the time of the first connection attempt. `onOnlyIp` is called before connecting, if the host has a single IP address.
 */
export const diagnose = async (
  address: Address,
  tls: TlsMaterial,
  signal: AbortSignal,
  startedAt: number,
  onOnlyIp?: (ip: string) => void,
): Promise<Diagnosis> => {
  const { host, socketPath } = address
  const silence = (): Obstacle => ({ kind: 'silence', waitedMs: performance.now() - startedAt })
  if (socketPath !== undefined) return connect(address, tls, [], silence, signal)
  const resolved = await orSilence(lookup(host, { all: true }).catch(obstacleOf), signal)
  if (resolved === undefined) return { stage: 'dns', passed: [], obstacle: silence() }
  if ('kind' in resolved) return { stage: 'dns', passed: [], obstacle: resolved }
  const ips = resolved.map((record) => record.address)
  if (ips[0] !== undefined && ips.length === 1) onOnlyIp?.(ips[0])
  const passed = isIP(host) === 0 ? [`DNS: ${host} is ${ips.join(', ')}`] : []
  return firstThatWorks(ips, signal, (ip, within) =>
    connect({ ...address, ip }, tls, [...passed], silence, within),
  )
}

/**
 * Tries all IP addresses at once. A name can stand for all nodes of a cluster, and some of them may be down. If none works, returns the
 * diagnosis of the one that got furthest.
 */
const firstThatWorks = async (
  ips: readonly string[],
  signal: AbortSignal,
  attempt: (ip: string, signal: AbortSignal) => Promise<Diagnosis>,
): Promise<Diagnosis> => {
  const over = new AbortController()
  const within = AbortSignal.any([signal, over.signal])
  const working = Promise.withResolvers<Diagnosis>()
  const attempts = ips.map(async (ip) => {
    const diagnosis = await attempt(ip, within)
    if (diagnosis.obstacle.kind === 'none') working.resolve(diagnosis)
    return diagnosis
  })
  const best = await Promise.race([working.promise, Promise.all(attempts).then(furthest)])
  over.abort()
  return best
}

const furthest = (diagnoses: readonly Diagnosis[]): Diagnosis =>
  diagnoses.reduce((best, one) => (one.passed.length > best.passed.length ? one : best))

const connect = async (
  address: Address,
  tls: TlsMaterial,
  passed: string[],
  silence: () => Obstacle,
  signal: AbortSignal,
): Promise<Diagnosis> => {
  const { host, port, socketPath, ip } = address
  const stop = (stage: ConnectionStage, obstacle: Obstacle): Diagnosis => ({ stage, passed, obstacle, ip })
  const opened = socketPath === undefined ? 'tcp' : 'socket'
  const tcp = await openTcp(address, signal)
  if (tcp === undefined) return stop(opened, silence())
  if ('kind' in tcp) return stop(opened, tcp)
  passed.push(
    socketPath === undefined
      ? `TCP: connected to ${isIP(host) === 6 ? `[${host}]` : host}:${port}`
      : 'Unix socket: connected',
  )
  try {
    return address.scheme === 'https'
      ? await throughTls(tcp, address, tls, passed, stop, silence, signal)
      : await throughPlaintext(tcp, address, passed, stop, silence, signal)
  } finally {
    tcp.destroy()
  }
}

type Stop = (stage: ConnectionStage, obstacle: Obstacle) => Diagnosis

const throughPlaintext = async (
  tcp: Socket,
  address: Address,
  passed: string[],
  stop: Stop,
  silence: () => Obstacle,
  signal: AbortSignal,
): Promise<Diagnosis> => {
  const first = await firstBytes(tcp, signal)
  if (first === undefined) return stop('http2', silence())
  if ('kind' in first) {
    // A TLS port may close a plaintext connection without an answer, so only a handshake can detect TLS.
    return stop(
      'http2',
      (await speaksTls(address, signal)) ? { kind: 'answered-as', protocol: 'tls' } : first,
    )
  }
  return stop('http2', judgeBytes(first, passed))
}

const throughTls = async (
  tcp: Socket,
  address: Address,
  material: TlsMaterial,
  passed: string[],
  stop: Stop,
  silence: () => Obstacle,
  signal: AbortSignal,
): Promise<Diagnosis> => {
  const secured = await openTls(tcp, address, material, signal)
  if (secured === undefined) return stop('tls', silence())
  if ('kind' in secured) {
    const hungUp = secured.kind === 'closed' || (secured.kind === 'error' && secured.code === 'ECONNRESET')
    const plaintext = hungUp && (await speaksHttp2(address, signal))
    return stop('tls', plaintext ? { kind: 'answered-as', protocol: 'plaintext' } : secured)
  }
  const certificate = certificateOf(secured)
  if (!secured.authorized) {
    secured.destroy()
    const code = String(secured.authorizationError)
    return stop('tls', { kind: 'error', code, text: code, certificate })
  }
  const first = await firstBytes(secured, signal)
  secured.destroy()
  // With TLS 1.3, a server rejects a client certificate after the handshake.
  if (first !== undefined && isAlert(first)) return stop('tls', first)
  passed.push('TLS: handshake done')
  if (first === undefined) return stop('http2', silence())
  return { ...stop('http2', 'kind' in first ? first : judgeBytes(first, passed)), certificate }
}

const certificateOf = (socket: TLSSocket): SeenCertificate => {
  const { valid_from: from, valid_to: to, subjectaltname = '', issuer } = socket.getPeerCertificate()
  return {
    validFrom: new Date(from).toISOString(),
    validTo: new Date(to).toISOString(),
    hosts: subjectaltname,
    issuer: String(issuer.CN ?? issuer.O ?? ''),
  }
}

const isAlert = (seen: object): seen is Extract<Obstacle, { readonly kind: 'error' }> =>
  'code' in seen && /ALERT/.test(String(seen.code))

const judgeBytes = (bytes: Buffer, passed: string[]): Obstacle => {
  if (isHttp2(bytes)) {
    passed.push('HTTP/2: settings received')
    return { kind: 'none' }
  }
  if (bytes.subarray(0, 5).toString('latin1') === 'HTTP/') return { kind: 'answered-as', protocol: 'http1' }
  if (bytes[0] === 0x15 && bytes[1] === 0x03) return { kind: 'answered-as', protocol: 'tls' }
  return { kind: 'answered-as', protocol: 'other' }
}

/** The first frame of an HTTP/2 server is SETTINGS on stream 0 (RFC 9113, 3.4). */
const isHttp2 = (bytes: Buffer): boolean =>
  bytes.length >= 9 && bytes[3] === 0x04 && bytes.readUInt32BE(5) === 0

const preface = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1'),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
])

const openTcp = (
  { host, port, socketPath, ip = host }: Address,
  signal: AbortSignal,
): Promise<Socket | Obstacle | undefined> => {
  const socket = connectTcp(socketPath === undefined ? { host: ip, port } : { path: socketPath })
  return settle<Socket>(socket, signal, (done) => socket.once('connect', () => done(socket)))
}

/** Also resolves if the certificate is not valid: with `rejectUnauthorized`, it could not be read. */
const openTls = (
  tcp: Socket,
  address: Address,
  material: TlsMaterial,
  signal: AbortSignal,
): Promise<TLSSocket | Obstacle | undefined> => {
  const socket = connectTls({
    socket: tcp,
    host: address.host,
    ALPNProtocols: ['h2'],
    rejectUnauthorized: false,
    ...tlsOptionsFor(address, material),
  })
  return settle<TLSSocket>(socket, signal, (done) => socket.once('secureConnect', () => done(socket)))
}

const firstBytes = (socket: Socket, signal: AbortSignal): Promise<Buffer | Obstacle | undefined> => {
  socket.write(preface)
  return settle<Buffer>(socket, signal, (done) => socket.once('data', (bytes: Buffer) => done(bytes)))
}

const speaksTls = async (address: Address, signal: AbortSignal): Promise<boolean> => {
  const tcp = await openTcp(address, signal)
  if (tcp === undefined || 'kind' in tcp) return false
  const secured = await openTls(tcp, address, {}, signal)
  tcp.destroy()
  if (secured === undefined) return false
  return !('kind' in secured) || isAlert(secured)
}

const speaksHttp2 = async (address: Address, signal: AbortSignal): Promise<boolean> => {
  const tcp = await openTcp(address, signal)
  if (tcp === undefined || 'kind' in tcp) return false
  const first = await firstBytes(tcp, signal)
  tcp.destroy()
  return first !== undefined && !('kind' in first)
}

/** Resolves with the event, a failure, or undefined on timeout. */
const settle = <T>(
  socket: Socket,
  signal: AbortSignal,
  listen: (done: (value: T) => void) => void,
): Promise<T | Obstacle | undefined> =>
  new Promise((resolve) => {
    const finish = (value: T | Obstacle | undefined) => {
      signal.removeEventListener('abort', onAbort)
      socket.off('error', onError).off('close', onClose)
      // Without a listener, a later error would end the process.
      socket.on('error', () => undefined)
      if (value === undefined) socket.destroy()
      resolve(value)
    }
    const onAbort = () => finish(undefined)
    const onError = (error: Error) => finish(obstacleOf(error))
    const onClose = () => finish({ kind: 'closed' })
    signal.addEventListener('abort', onAbort, { once: true })
    socket.once('error', onError).once('close', onClose)
    if (signal.aborted) finish(undefined)
    else listen(finish)
  })

const orSilence = <T>(promise: Promise<T>, signal: AbortSignal): Promise<T | undefined> =>
  new Promise((resolve, reject) => {
    const onAbort = () => resolve(undefined)
    if (signal.aborted) return onAbort()
    signal.addEventListener('abort', onAbort, { once: true })
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort))
  })

const obstacleOf = (error: unknown): Obstacle => {
  if (!(error instanceof Error)) return { kind: 'error', code: 'unknown', text: String(error) }
  const code = 'code' in error && typeof error.code === 'string' ? error.code : error.name
  return { kind: 'error', code, text: error.message }
}
