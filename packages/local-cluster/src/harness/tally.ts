import { randomUUID } from 'node:crypto'
import type { LocalNode } from '../types.ts'
import { within } from '../until.ts'

type Ingress = Pick<LocalNode, 'name' | 'running' | 'ingressUrl'>

/** Objects of the service `Counter`, with the values that their callers have seen. */
export class Tally {
  /** Set it back together with the data of the cluster. */
  counts: ReadonlyMap<string, number> = new Map()
  readonly #objects: readonly string[]

  constructor(objects: readonly string[]) {
    this.#objects = objects
  }

  /** Adds 1 to each counter through these nodes. Returns what went wrong for the callers; null if nothing did. */
  async call(nodes: readonly Ingress[], timeoutMs: number): Promise<string | null> {
    const objects = this.#objects
    const before = this.counts
    const round = randomUUID()
    const counts = new Map<string, number>()
    const exited = () => nodes.filter(({ running }) => !running).map(({ name }) => name)
    const callOpen = async (object: string, index: number): Promise<void> => {
      const node = nodes[index % nodes.length]
      const count = node === undefined || counts.has(object) ? null : await add(node, object, round)
      if (count !== null) counts.set(object, count)
    }
    await within(timeoutMs, async () => {
      await Promise.all(objects.map(callOpen))
      return counts.size === objects.length || exited().length > 0
    })
    this.counts = counts
    if (exited().length > 0) return `${exited().join(', ')} exited`
    for (const [object, count] of counts) {
      const last = before.get(object)
      if (last !== undefined && count !== last + 1) return `a counter is ${count} instead of ${last + 1}`
    }
    return counts.size < objects.length ? `${objects.length - counts.size} calls fail or hang` : null
  }
}

/** The idempotency key makes a repeated call count once. */
const add = async ({ ingressUrl }: Ingress, object: string, round: string): Promise<number | null> => {
  try {
    const response = await fetch(`${ingressUrl}/Counter/${object}/add`, {
      method: 'POST',
      headers: { 'idempotency-key': round },
      signal: AbortSignal.timeout(2_000),
    })
    const text = await response.text()
    return response.ok ? Number(text) : null
  } catch {
    return null
  }
}
