import { setTimeout as delay } from 'node:timers/promises'
import { developerAt } from '../services.ts'
import type { LocalCluster, LocalNode } from '../types.ts'
import { addTo, serveCounter } from './counter-service.ts'

/** Enough keys that each of a few partitions has some. */
const keys = Array.from({ length: 24 }, (_, index) => `key-${index}`)

export interface Counter extends AsyncDisposable {
  /** Calls the object once for each key, through one node. Rejects if a call is not answered in time. */
  callAll(through: LocalNode, timeoutMs: number): Promise<void>
  /** Calls it all the time, through any node that runs, whatever becomes of the calls; returns how many were answered. */
  callUntil(stop: AbortSignal, input?: string, pauseMs?: number): Promise<number>
}

/** Serves a counter and registers it in the cluster. */
export const counterIn = async (cluster: LocalCluster): Promise<Counter> => {
  const service = await serveCounter(cluster)
  await developerAt(cluster.nodes[0] ?? cluster.node('n1')).register(service)

  const call = (node: LocalNode, key: string, timeoutMs: number, input?: string) =>
    addTo(node, key, AbortSignal.timeout(timeoutMs), input)
  return {
    callAll: async (through, timeoutMs) => {
      await Promise.all(keys.map((key) => call(through, key, timeoutMs)))
    },
    callUntil: async (stop, input, pauseMs = 250) => {
      let answered = 0
      for (let turn = 0; !stop.aborted; turn++) {
        const running = cluster.nodes.filter((node) => node.running)
        const node = running[turn % running.length]
        const key = keys[turn % keys.length]
        if (node !== undefined && key !== undefined) {
          await call(node, key, 2_000, input).then(
            () => answered++,
            () => undefined,
          )
        }
        await delay(pauseMs)
      }
      return answered
    },
    [Symbol.asyncDispose]: () => service[Symbol.asyncDispose](),
  }
}
