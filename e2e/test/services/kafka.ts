/** A Kafka broker on loopback. kcat runs the one that librdkafka has for tests, which keeps its events in memory. */
import { once } from 'node:events'
import { startRelay } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { program } from '../../src/program.ts'

export const kcat = program('kcat', 'kcat')

export interface Broker extends AsyncDisposable {
  /** Adds an event for each key to the first partition of a topic. */
  produce(topic: string, keys: readonly string[]): Promise<void>
}

/** Starts an empty broker, which clients find at this port. */
export const startBroker = async (port: number): Promise<Broker> => {
  if (kcat.skip !== undefined) throw new Error(kcat.skip)
  const { path } = kcat
  const producer = ['-P', '-b', `127.0.0.1:${port}`]
  const running = execa(path, [...producer, '-t', 'unused', '-X', 'test.mock.num.brokers=1'], {
    reject: false,
  })
  const [line] = (await once(running.stderr, 'data')) as [Buffer]
  const [address] = /127\.0\.0\.1:\d+/.exec(line.toString()) ?? []
  const relay = await startRelay(`http://${address}`, { from: { host: '127.0.0.1', port } })
  return {
    produce: async (topic, keys) => {
      const input = keys.map((key) => `${key}:1\n`).join('')
      await execa(path, [...producer, '-t', topic, '-p', '0', '-K', ':'], { input })
    },
    [Symbol.asyncDispose]: async () => {
      await relay[Symbol.asyncDispose]()
      running.kill('SIGKILL')
      await running
    },
  }
}
