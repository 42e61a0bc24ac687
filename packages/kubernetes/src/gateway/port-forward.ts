import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { errorRecord, type ErrorRecord, PreflightError } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import { type KubernetesApi, reasonOf } from '../api.ts'
import { openTunnel, type PodPort, type Tunnel } from './tunnel.ts'
import { factError } from './fact-error.ts'

/** A port on 127.0.0.1 that leads to a port of a pod. Each connection gets its own tunnel, so it also leads to a new pod with that name. */
export interface PortForward extends Disposable {
  readonly port: number
  /** Opens the tunnel for the next connection, whose timeout then only covers the pod. Returns why that failed. */
  prepare(signal: AbortSignal): Promise<ErrorRecord | undefined>
  /** How a tunnel has failed since a time on the clock of `performance.now()`. Open tunnels are tested first. */
  failureSince(sinceMs: number): Promise<ErrorRecord | undefined>
}

/** A tunnel that takes longer to open or to respond can be the reason for a timeout. */
const slowMs = 2_000

/** Starts to listen. `timeoutMs` limits the time to open each tunnel. */
export const openPortForward = async (
  api: KubernetesApi,
  to: PodPort,
  timeoutMs: number,
): Promise<PortForward> => {
  const closing = new AbortController()
  const tunnels = new Set<Tunnel>()
  const prepared = new Set<Tunnel>()
  /** Connections whose tunnel is not open yet, with the time when they began. */
  const waiting = new Map<Socket, number>()
  let last: { readonly atMs: number; readonly error: ErrorRecord } | undefined
  const fail = (reason: unknown): ErrorRecord => {
    last = { atMs: performance.now(), error: failureOf(to, reason) }
    return last.error
  }

  const open = async (...signals: readonly AbortSignal[]): Promise<Tunnel> => {
    const signal = AbortSignal.any([...signals, closing.signal, AbortSignal.timeout(timeoutMs)])
    const tunnel = await openTunnel(api, to, signal)
    tunnels.add(tunnel)
    void tunnel.ended.then((reason) => {
      tunnels.delete(tunnel)
      prepared.delete(tunnel)
      if (reason !== null) fail(reason)
    })
    return tunnel
  }

  const serve = async (socket: Socket): Promise<void> => {
    socket.on('error', () => socket.destroy())
    const [ready] = prepared
    if (ready !== undefined && prepared.delete(ready)) return ready.attach(socket)
    const startedMs = performance.now()
    waiting.set(socket, startedMs)
    try {
      const tunnel = await open()
      if (performance.now() - startedMs > slowMs) fail(tooSlow)
      tunnel.attach(socket)
    } catch (error) {
      fail(error)
      socket.destroy()
    } finally {
      waiting.delete(socket)
    }
  }

  const server = createServer({ noDelay: true }, (socket) => void serve(socket)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    prepare: async (signal) => {
      // A tunnel that was never used may have broken without a sign.
      for (const unused of prepared) unused.close()
      return open(signal).then((tunnel) => void prepared.add(tunnel), fail)
    },
    failureSince: async (sinceMs) => {
      if ([...waiting.values()].some((startedMs) => performance.now() - startedMs > slowMs)) fail(tooSlow)
      const signal = AbortSignal.timeout(slowMs)
      await Promise.all(
        [...tunnels].map(async (tunnel) => {
          if (await tunnel.responds(signal)) return
          if (signal.aborted) fail('it has stopped responding')
          tunnel.close()
        }),
      )
      return last !== undefined && last.atMs >= sinceMs ? last.error : undefined
    },
    [Symbol.dispose]: () => {
      closing.abort()
      server.close()
      for (const tunnel of tunnels) tunnel.close()
    },
  }
}

const tooSlow = `it took more than ${slowMs / 1_000} s to open`

const failureOf = ({ pod, port }: PodPort, cause: unknown): ErrorRecord => {
  if (PreflightError.is(cause) && cause.code !== errorCodes.kubernetesRequestFailed) return factError(cause)
  const reason = reasonOf(cause)
  // The container runtime reports this as a text on an open tunnel, after it has tried the port inside the pod.
  return typeof cause === 'string' && /connection refused/i.test(reason)
    ? errorRecord('RP2101', { message: `port ${port} of the pod ${pod} refuses connections` })
    : errorRecord('RP2505', {
        message: `the port-forward to port ${port} of the pod ${pod} failed: ${reason}`,
      })
}
