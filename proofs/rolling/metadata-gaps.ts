import { setTimeout as delay } from 'node:timers/promises'
import { getMetadata, type LocalCluster } from '@restate-preflight/local-cluster'

/** The longest time without a linearizable read of the metadata store, which needs its quorum. */
export interface Gap {
  readonly ms: number
  /** Why the reads failed during that time. */
  readonly errors: readonly string[]
}

/** If only the first is long, that node did not pass reads on, and the store had its quorum. */
export interface MetadataGaps {
  readonly throughFirstNode: Gap
  readonly throughAnyNode: Gap
}

/** Reads the metadata store through the nodes that run, until the signal. */
export const watchMetadata = async (cluster: LocalCluster, signal: AbortSignal): Promise<MetadataGaps> => {
  const readThroughAny = (): Promise<unknown> => {
    const running = cluster.nodes.filter((node) => node.running)
    return Promise.any(running.map(({ address }) => getMetadata(address, 'nodes_config')))
  }
  const [throughFirstNode, throughAnyNode] = await Promise.all([
    findLongestGap(() => cluster.getMetadata('nodes_config'), signal),
    findLongestGap(readThroughAny, signal),
  ])
  return { throughFirstNode, throughAnyNode }
}

const findLongestGap = async (read: () => Promise<unknown>, signal: AbortSignal): Promise<Gap> => {
  const errors = new Set<string>()
  let longest: Gap = { ms: 0, errors: [] }
  let lastMs = performance.now()
  while (!signal.aborted) {
    const failure = await read().then(() => null, describeFailure)
    const nowMs = performance.now()
    if (failure !== null) errors.add(failure)
    if (nowMs - lastMs > longest.ms) longest = { ms: nowMs - lastMs, errors: [...errors] }
    if (failure === null) {
      lastMs = nowMs
      errors.clear()
    }
    await delay(100)
  }
  return longest
}

const describeFailure = (error: unknown): string =>
  error instanceof Error && error.cause instanceof Error
    ? `${error.message}: ${error.cause.message}`
    : String(error)
