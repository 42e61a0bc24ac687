import { setTimeout as delay } from 'node:timers/promises'
import type { Developer, LocalNode } from '@restate-preflight/local-cluster'
import { graceMs } from '@restate-preflight/local-cluster/harness'
import type { Random } from './random.ts'
import type { ServiceCall } from './service-verdicts.ts'
import { workloads, type Request, type Workload } from './workloads.ts'

export interface ServiceCallers extends AsyncDisposable {
  readonly calls: readonly ServiceCall[]
  /** Calls those of the handlers now whose next regular call may be more than `graceMs` away. */
  begin(handlers: readonly string[]): void
}

const giveUpMs = 60_000

/** Runs all workloads, through any running node. Callers do not retry, and do not wait for earlier calls. */
export const callServices = (
  nodes: readonly LocalNode[],
  developer: Developer,
  random: Random,
): ServiceCallers => {
  const stopping = new AbortController()
  const calls: ServiceCall[] = []

  const call = async (workload: Workload): Promise<void> => {
    const { handler } = workload
    const request = workload.request(calls.length, random)
    const up = nodes.filter((node) => node.running && !node.paused)
    const node = up[Math.floor(random() * up.length)]
    const open: ServiceCall = { handler, beganMs: performance.now(), endedMs: null, error: null }
    const index = calls.push(open) - 1
    const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(giveUpMs)])
    try {
      if (node === undefined) throw new Error('all nodes are down')
      const answer = await send(node, request, signal)
      calls[index] = { ...open, endedMs: performance.now() }
      if (request.cancelAfterMs !== undefined) void cancel(answer, request.cancelAfterMs)
    } catch (error) {
      calls[index] = { ...open, endedMs: performance.now(), error: String(error) }
    }
  }

  /** If the admin node is down, the call just keeps sleeping. */
  const cancel = (answer: string, afterMs: number): Promise<unknown> =>
    delay(afterMs, undefined, { signal: stopping.signal })
      .then(() => JSON.parse(answer) as { readonly invocationId: string })
      .then(({ invocationId }) => developer.admin('PATCH', `/invocations/${invocationId}/cancel`))
      .catch(() => undefined)

  const repeat = async (workload: Workload): Promise<void> => {
    const { everyMs, backlog = 1 } = workload
    for (let count = 1; !stopping.signal.aborted; count++) {
      const calling = call(workload)
      await (count < backlog
        ? calling
        : delay(everyMs, undefined, { signal: stopping.signal }).catch(() => undefined))
    }
  }
  const repeating = Promise.all(workloads.map(repeat))

  return {
    calls,
    begin: (handlers) => {
      for (const workload of workloads)
        if (handlers.includes(workload.handler) && workload.everyMs > graceMs) void call(workload)
    },
    [Symbol.asyncDispose]: async () => {
      stopping.abort(new Error('the round has ended'))
      await repeating
    },
  }
}

/** Throws unless the caller gets what it expects. */
const send = async (
  { ingressUrl }: LocalNode,
  { path, input, expects }: Request,
  signal: AbortSignal,
): Promise<string> => {
  const response = await fetch(`${ingressUrl}/${path}`, {
    method: 'POST',
    signal,
    ...(input !== undefined && {
      body: JSON.stringify(input),
      headers: { 'content-type': 'application/json' },
    }),
  })
  const text = await response.text()
  if (expects === undefined ? response.ok : response.status === expects) return text
  throw new Error(`${response.status} ${text}`)
}
