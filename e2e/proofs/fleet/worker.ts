import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { cliPath, wrongClock } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'

/** Linux counts CPU time in ticks of 10 ms. */
const ticksPerSecond = 100

/** A process of `serve`. */
export interface Worker extends AsyncDisposable {
  readonly url: string
  readonly isRunning: boolean
  /** Its usage so far, or until it has ended. */
  usage(): { readonly cpuSeconds: number; readonly peakMegabytes: number }
  kill(): void
  /** Whether it has made the connection that comes from this port. */
  connectsFrom(port: number): boolean
  /** What it has printed. */
  log(): string
}

export const startWorker = async (flags: readonly string[], clockAheadMs: number): Promise<Worker> => {
  const [port] = await findFreePorts(1)
  const running = execa(process.execPath, [cliPath, 'serve', ...flags, '--listen', `127.0.0.1:${port}`], {
    env: wrongClock(clockAheadMs),
    reject: false,
  })
  let isAlive = true
  void running.then(() => (isAlive = false))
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
    connectsFrom: (from) => last === undefined && hasSocket(running.pid ?? 0, from),
    log: () => log,
    [Symbol.asyncDispose]: async () => {
      if (isAlive) last ??= worker.usage()
      running.kill()
      await running
    },
  }
  return worker
}

const hasSocket = (pid: number, port: number): boolean => {
  const sockets = readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/\s+/u))
    .filter(([, local = '']) => Number.parseInt(local.split(':')[1] ?? '', 16) === port)
    .map((fields) => `socket:[${fields[9]}]`)
  return readdirSync(`/proc/${pid}/fd`).some((fd) => {
    try {
      return sockets.includes(readlinkSync(`/proc/${pid}/fd/${fd}`))
    } catch {
      // It was closed in the meantime.
      return false
    }
  })
}

const usageOf = (pid: number): ReturnType<Worker['usage']> => {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? []
  return {
    cpuSeconds: (Number(fields[11]) + Number(fields[12])) / ticksPerSecond,
    peakMegabytes: Number(/VmHWM:\s+(\d+)/u.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_000,
  }
}
