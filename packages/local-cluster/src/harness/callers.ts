import { setTimeout as delay } from 'node:timers/promises'
import type { LocalNode } from '../types.ts'
import { addTo } from './counter-service.ts'
import { partitionOf } from './partitions.ts'
import type { Call } from './verdicts.ts'

type Ingress = Pick<LocalNode, 'name' | 'ingressUrl' | 'running'>

/** How often each partition is called. */
export interface Pace {
  /** Interval between the calls of a partition while they are answered. */
  readonly everyMs: number
  /** How long an unanswered call delays the next one. */
  readonly patienceMs: number
}

const unhurried: Pace = { everyMs: 1_000, patienceMs: 4_000 }
/** When a caller gives up, so that calls of a dead partition do not accumulate. */
const giveUpMs = 60_000
const retryMs = 250

interface Attempt {
  readonly node: string
  readonly beganMs: number
  /** Why another attempt followed. */
  broke?: string
}

interface OpenCall extends Call {
  readonly key: string
  readonly attempts: Attempt[]
  answeredMs: number | null
  givenUpMs: number | null
}

export interface Callers extends AsyncDisposable {
  readonly calls: readonly OpenCall[]
  /** Starts a call for each of these partitions through each running node. */
  begin(partitions: readonly number[]): void
  /** Sends no further calls through this node, and repeats its pending calls through another one. */
  avoid(node: string): void
  use(node: string): void
}

/** Calls the service continuously on keys of all partitions, through all nodes in turn. */
export const callAll = (
  nodes: readonly Ingress[],
  partitions: number,
  { everyMs, patienceMs }: Pace = unhurried,
): Callers => {
  const stopping = new AbortController()
  const leaving = new Map(nodes.map(({ name }) => [name, new AbortController()]))
  const calls: OpenCall[] = []
  const pending = new Set<Promise<void>>()
  const nextKey = keysOf(partitions)
  let turn = 0

  const nodesInUse = (): readonly Ingress[] =>
    nodes.filter((node) => node.running && leaving.get(node.name)?.signal.aborted === false)

  const nextNode = (): Ingress | undefined => {
    const inUse = nodesInUse()
    return inUse[(turn += 1) % inUse.length]
  }

  const call = async (partition: number, through: Ingress | undefined): Promise<void> => {
    const key = nextKey(partition)
    let node = through ?? nextNode()
    const one: OpenCall = {
      partition,
      node: node?.name,
      key,
      beganMs: performance.now(),
      attempts: [],
      answeredMs: null,
      givenUpMs: null,
    }
    calls.push(one)
    const ending = AbortSignal.any([stopping.signal, AbortSignal.timeout(giveUpMs)])
    for (; !ending.aborted; node = nextNode()) {
      const leave = node && leaving.get(node.name)
      if (node !== undefined && leave !== undefined) {
        const attempt: Attempt = { node: node.name, beganMs: performance.now() }
        one.attempts.push(attempt)
        const broke = await send(node, key, AbortSignal.any([ending, leave.signal]))
        if (broke === undefined) {
          one.answeredMs = performance.now()
          return
        }
        attempt.broke = broke
      }
      await delay(retryMs, undefined, { signal: ending }).catch(() => undefined)
    }
    one.givenUpMs = performance.now()
  }

  const begin = (partition: number, through?: Ingress): void => {
    const running = call(partition, through).finally(() => pending.delete(running))
    pending.add(running)
  }

  const beginDue = (): void => {
    const nowMs = performance.now()
    for (let partition = 0; partition < partitions; partition++) {
      const last = calls.findLast((each) => each.partition === partition)
      const restMs = last === undefined || last.answeredMs !== null ? everyMs : patienceMs
      if (last === undefined || nowMs - last.beganMs >= restMs) begin(partition)
    }
  }
  beginDue()
  const timer = setInterval(beginDue, 100)

  return {
    calls,
    begin: (wanted) => {
      for (const partition of wanted) for (const node of nodesInUse()) begin(partition, node)
    },
    avoid: (node) => leaving.get(node)?.abort(new Error(`${node} goes down`)),
    use: (node) => leaving.set(node, new AbortController()),
    [Symbol.asyncDispose]: async () => {
      clearInterval(timer)
      stopping.abort(new Error('the proof has ended'))
      await Promise.all(pending)
    },
  }
}

/** Resolves to undefined if the call was answered, or else to the error. */
const send = async (node: Ingress, key: string, signal: AbortSignal): Promise<string | undefined> => {
  try {
    await addTo(node, key, signal)
    return undefined
  } catch (error) {
    if (!(error instanceof Error)) return String(error)
    return error.cause instanceof Error ? `${error.message}: ${error.cause.message}` : error.message
  }
}

/** A new key for each call, because calls with the same key wait for each other. */
const keysOf = (partitions: number): ((partition: number) => string) => {
  const spare = Array.from({ length: partitions }, (): string[] => [])
  let count = 0
  return (partition) => {
    for (;;) {
      const key = spare[partition]?.pop()
      if (key !== undefined) return key
      const next = `call-${String((count += 1)).padStart(7, '0')}`
      spare[partitionOf(next, partitions)]?.push(next)
    }
  }
}
