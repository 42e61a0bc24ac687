import type { DriverName, LocalNode } from './types.ts'

/** The driver of clusters that name none: the variable `PREFLIGHT_DRIVER`, or else processes. */
export const selectedDriver = (): DriverName => {
  const name = process.env['PREFLIGHT_DRIVER']?.trim().toLowerCase() || 'processes'
  if (name === 'processes' || name === 'containers') return name
  throw new RangeError(`invalid PREFLIGHT_DRIVER '${name}'. Use containers or processes.`)
}

/** A node with the functions that only the cluster uses to remove it. */
export interface DriverNode extends LocalNode {
  /** Not started together with the cluster. */
  readonly deferred: boolean
}

/** The prepared nodes of a driver. They do not run until they are started. */
export interface Fleet {
  readonly nodes: readonly DriverNode[]
  readonly hostAddress: string
  /** Stops all nodes, whatever their state, and removes everything that the driver created outside the workspace. */
  dispose(): Promise<void>
}
