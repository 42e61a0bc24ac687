/** The handlers in Python, whose code goes on after Restate has aborted an attempt. */
import { once } from 'node:events'
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'
import type { ServiceEndpoint } from '@restate-preflight/local-cluster'
import { listen } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import type { Command } from '../sdks/toolchains.ts'
import { meetFault, type Order, record, type Version } from './ledger.ts'

type Question = readonly ['record', key: string, entry: string] | readonly ['fault', Order, steps: number]

/** Serves a version in Python. It asks this process about each effect and fault, with one line of JSON. */
export const servePython = async (
  [program, ...args]: Command,
  { prefix, code, ledger, outage }: Version,
): Promise<ServiceEndpoint> => {
  const answer = async (question: Question): Promise<void> =>
    question[0] === 'record'
      ? record(ledger, question[1], question[2])
      : meetFault(question[1].pair, question[2], outage)
  const server = createServer((socket) => {
    createInterface(socket)
      .on('error', () => undefined)
      .once('line', (line) => {
        answer(JSON.parse(line) as Question).then(
          () => socket.end(),
          (error: Error) => socket.end(error.message),
        )
      })
  })
  // The SDK logs each attempt that fails, so only the end of its log is kept.
  const child = execa(program, [...args, prefix, code, await listen(server)], {
    reject: false,
    buffer: false,
  })
  let log = ''
  child.stderr.on('data', (chunk) => (log = `${log}${chunk}`.slice(-2_000)))
  const [line] = await Promise.race([once(createInterface(child.stdout), 'line'), child.then(() => [])])
  if (line === undefined) throw new Error(`The Python service did not start:\n${log}`)
  return {
    uri: `http://127.0.0.1:${line}`,
    hostAddress: '127.0.0.1',
    port: Number(line),
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL')
      await child
      server.close()
    },
  }
}
