import { once } from 'node:events'
import { connect, type IncomingHttpHeaders } from 'node:http2'
import { buffer } from 'node:stream/consumers'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { untilNoComplaint } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import type { Command } from './toolchains.ts'

/** A process with the old or the new code of the services. */
export interface Revision extends AsyncDisposable {
  readonly uri: string
  /** How often the code has executed a step, or has handled an error. */
  count(event: 'step' | 'caught'): number
}

export const startRevision = (command: Command, revision: 0 | 1): Promise<Revision> =>
  startService(command, { REVISION: String(revision) })

/** Starts a process, by default on a free port, and waits until it serves its manifest. */
export const startService = async (
  [file, ...args]: Command,
  variables: Readonly<Record<string, string>>,
  given?: number,
): Promise<Revision> => {
  const port = given ?? (await findFreePorts(1))[0]
  const env = { ...variables, PORT: String(port) }
  const child = execa(file, args, { env, reject: false, buffer: false, stdin: 'ignore' })
  const stop = async () => {
    child.kill('SIGKILL')
    await child
  }
  let log = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (log += String(chunk)))
  const uri = `http://127.0.0.1:${port}`
  await untilNoComplaint(
    () =>
      discover(uri).then(
        () => undefined,
        () => `${file} does not respond:\n${log.slice(-2_000)}`,
      ),
    { timeoutMs: 180_000 },
  ).catch(async (error: unknown) => {
    await stop()
    throw error
  })
  return {
    uri,
    count: (event) => log.split(`@${event}`).length - 1,
    [Symbol.asyncDispose]: stop,
  }
}

export interface Discovered {
  readonly sdk: string
  readonly services: readonly {
    readonly name: string
    readonly handlers: readonly { readonly name: string }[]
  }[]
}

/** The manifest of an endpoint, with the name of its SDK. */
export const discover = async (uri: string): Promise<Discovered> => {
  const accept = 'application/vnd.restate.endpointmanifest.v3+json'
  const { headers, body } = await exchange(uri, { ':path': '/discover', accept })
  return { ...(JSON.parse(body.toString()) as Discovered), sdk: String(headers['x-restate-server']) }
}

/** One request over HTTP/2. */
export const exchange = async (
  uri: string,
  sent: IncomingHttpHeaders,
  body?: Buffer,
): Promise<{ readonly headers: IncomingHttpHeaders; readonly body: Buffer }> => {
  const session = connect(uri).on('error', () => undefined)
  try {
    const stream = session.request(sent, { signal: AbortSignal.timeout(60_000) })
    if (stream.writable) stream.end(body)
    const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders]
    return { headers, body: await buffer(stream) }
  } finally {
    session.destroy()
  }
}
