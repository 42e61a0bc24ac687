import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { fileURLToPath } from 'node:url'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { execa } from 'execa'

const cli = fileURLToPath(new URL('../../packages/cli/bin/restate-preflight.js', import.meta.url))
/** Linux counts CPU time in ticks of 10 ms. */
const ticksPerSecond = 100

/** A process of `serve`. */
export interface Worker extends AsyncDisposable {
  readonly url: string
  readonly isRunning: boolean
  /** Its usage so far, or until it was killed. */
  usage(): { readonly cpuSeconds: number; readonly peakMegabytes: number }
  kill(): void
  /** What it has printed. */
  log(): string
}

export interface WorkerOptions {
  readonly flags: readonly string[]
  /** The address that `${WAY_IN}` in the configuration leads to. */
  readonly target: string
  /** Called when the worker connects to the target, so it is in the middle of a check. */
  readonly onConnection: (worker: Worker) => void
}

export const startWorker = async ({ flags, target, onConnection }: WorkerOptions): Promise<Worker> => {
  const relay = createServer((client) => {
    onConnection(worker)
    const server = connect(Number(new URL(target).port), '127.0.0.1')
    client.on('error', () => server.destroy()).pipe(server)
    server.on('error', () => client.destroy()).pipe(client)
  })
  await once(relay.listen(0, '127.0.0.1'), 'listening')
  const [port] = await findFreePorts(1)
  const running = execa(process.execPath, [cli, 'serve', ...flags, '--listen', `127.0.0.1:${port}`], {
    env: { WAY_IN: `http://127.0.0.1:${(relay.address() as AddressInfo).port}` },
    reject: false,
  })
  let log = ''
  running.stderr.on('data', (text) => (log += String(text)))
  let last: ReturnType<Worker['usage']> | undefined
  const worker: Worker = {
    url: `http://127.0.0.1:${port}`,
    get isRunning() {
      return last === undefined
    },
    usage: () => last ?? usageOf(running.pid ?? 0),
    kill: () => {
      last = worker.usage()
      running.kill('SIGKILL')
    },
    log: () => log,
    [Symbol.asyncDispose]: async () => {
      running.kill()
      await running
      relay.close()
    },
  }
  return worker
}

const usageOf = (pid: number): ReturnType<Worker['usage']> => {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? []
  return {
    cpuSeconds: (Number(fields[11]) + Number(fields[12])) / ticksPerSecond,
    peakMegabytes: Number(/VmHWM:\s+(\d+)/u.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_000,
  }
}
