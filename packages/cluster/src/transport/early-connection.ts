import { once } from 'node:events'
import type { Connection } from './connection.ts'

/** A connection that is opened while the diagnosis still runs, which saves the round trips of its handshakes. It sends no request. */
export interface EarlyConnection {
  /** The connection, once it is up. Undefined if it has failed, or if the signal fires first. */
  take(signal: AbortSignal): Promise<Connection | undefined>
  discard(): void
}

/** grpc-js cannot cancel an attempt, so one to a silent node keeps its socket. A process that keeps checking must not collect those. */
const tried = new Set<string>()

/** Starts to connect. Undefined if this process has tried the address before. */
export const connectEarly = (url: string, open: () => Promise<Connection>): EarlyConnection | undefined => {
  if (tried.has(url)) return undefined
  tried.add(url)
  const attempt = connect(open).catch(() => undefined)
  // If grpc-js is closed during an attempt, it leaves a socket behind whose errors are not caught.
  const discard = (): void => void attempt.then((connection) => connection?.close())
  return {
    take: async (signal) => {
      const late = signal.aborted ? undefined : once(signal, 'abort').then(() => undefined)
      const connection = await Promise.race([attempt, late])
      if (connection === undefined) discard()
      return connection
    },
    discard,
  }
}

const connect = async (open: () => Promise<Connection>): Promise<Connection | undefined> => {
  const connection = await open()
  if (await connection.connect()) return connection
  connection.close()
  return undefined
}
