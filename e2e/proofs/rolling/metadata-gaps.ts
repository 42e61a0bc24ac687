import { setTimeout as delay } from 'node:timers/promises'
import { getMetadata, type LocalCluster } from '@restate-preflight/local-cluster'

/** The longest time without a linearizable read of the metadata store, which needs its quorum. */
export interface Gap {
  readonly ms: number
  /** Why the reads failed during that time. */
  readonly errors: readonly string[]
}

/**
 * Reads the metadata store through all nodes, until the signal. A single node says nothing about the quorum: when it stops, it closes its port,
 * and then waits for its open connections, for 5 s if a call is open and for up to 15 s. Source: `ConnectionReactor::run_reactor`.
 */
export const watchMetadata = async (cluster: LocalCluster, signal: AbortSignal): Promise<Gap> => {
  const errors = new Set<string>()
  let longest: Gap = { ms: 0, errors: [] }
  let lastMs = performance.now()
  while (!signal.aborted) {
    const failures = await readThroughAny(cluster)
    const nowMs = performance.now()
    for (const failure of failures) errors.add(failure)
    if (nowMs - lastMs > longest.ms) longest = { ms: nowMs - lastMs, errors: [...errors] }
    if (failures.length === 0) {
      lastMs = nowMs
      errors.clear()
    }
    await delay(100)
  }
  return longest
}

/** Returns the errors of all nodes, or nothing if one of them answers. */
const readThroughAny = async ({ nodes }: LocalCluster): Promise<readonly string[]> => {
  const running = nodes.filter((node) => node.running)
  if (running.length === 0) return ['no node runs']
  return Promise.any(running.map(({ address }) => getMetadata(address, 'nodes_config'))).then(
    () => [],
    ({ errors }: AggregateError) => errors.map(describeFailure),
  )
}

const describeFailure = (error: unknown): string =>
  error instanceof Error && error.cause instanceof Error
    ? `${error.message}: ${error.cause.message}`
    : String(error)
