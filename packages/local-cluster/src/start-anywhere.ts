import { selectedDriver } from './driver.ts'
import { startCluster } from './start-cluster.ts'
import type { LocalCluster, LocalClusterOptions } from './types.ts'

/**
 * Starts a cluster with testcontainers if that works on this machine, and otherwise as processes. `PREFLIGHT_DRIVER` insists on one of
 * them. `onChoice` gets a sentence that says which, and why.
 */
export async function startClusterAnywhere(
  options: Omit<LocalClusterOptions, 'driver'>,
  onChoice: (sentence: string) => unknown,
): Promise<LocalCluster> {
  const ways = { containers: 'Restate ran in testcontainers', processes: 'Restate ran as processes' }
  if (process.env['PREFLIGHT_DRIVER']?.trim()) {
    await onChoice(`${ways[selectedDriver()]}, as PREFLIGHT_DRIVER demands.`)
    return startCluster(options)
  }
  try {
    const cluster = await startCluster({ ...options, driver: 'containers' })
    await onChoice(`${ways.containers}, because Docker works.`)
    return cluster
  } catch (error) {
    const [reason] = (error instanceof Error ? error.message : String(error)).split('\n')
    await onChoice(`${ways.processes}, because containers did not start: ${reason}`)
    return startCluster({ ...options, driver: 'processes' })
  }
}
