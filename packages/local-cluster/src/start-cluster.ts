import { type DriverNode, type Fleet, selectedDriver } from './driver.ts'
import { NodeStartError } from './health.ts'
import { RunningCluster } from './running-cluster.ts'
import { planCluster, type ClusterPlan } from './plan.ts'
import { prepareProcesses } from './processes/process-fleet.ts'
import type { LocalClusterOptions, DriverName, LocalCluster } from './types.ts'
import { openWorkspace, type Workspace } from './workspace.ts'

/** Another process can take a free port before the server does, but hardly twice in a row. */
const MAX_ATTEMPTS = 2

/**
 * Starts real Restate servers, and resolves when all of them answer /health. The cluster is not provisioned yet. If it is aborted, it
 * rejects with the reason of the signal. If a node does not start, it rejects with the name of the node and the end of its log. In
 * both cases, everything is removed.
 */
export async function startCluster(options: LocalClusterOptions): Promise<LocalCluster> {
  const plan = planCluster(options)
  for (let attempt = 1; ; attempt++) {
    try {
      return await launch(plan, options)
    } catch (error) {
      const mayRetry = error instanceof NodeStartError && error.portTaken && attempt < MAX_ATTEMPTS
      if (!mayRetry) throw error
    }
  }
}

async function launch(plan: ClusterPlan, options: LocalClusterOptions): Promise<LocalCluster> {
  options.signal?.throwIfAborted()
  const { driver = selectedDriver() } = options
  const workspace = openWorkspace({
    baseDir: options.baseDir,
    keep: options.keep ?? false,
    usesDocker: driver === 'containers',
  })
  const stopping = new AbortController()
  const signal = AbortSignal.any([stopping.signal, ...(options.signal ? [options.signal] : [])])
  let fleet: Fleet | undefined
  try {
    fleet = await DRIVERS[driver](plan, workspace, signal)
    await startAll(fleet.nodes.filter((node) => !node.deferred))
    signal.throwIfAborted()
  } catch (error) {
    await fleet?.dispose()
    await workspace.close()
    throw options.signal?.aborted === true ? options.signal.reason : error
  }
  const cluster = new RunningCluster({
    driver,
    name: plan.clusterName,
    tls: plan.tls,
    fleet,
    workspace,
    stopping,
  })
  options.signal?.addEventListener('abort', () => void cluster.stop().catch(() => undefined), { once: true })
  return cluster
}

type Prepare = (plan: ClusterPlan, workspace: Workspace, signal: AbortSignal) => Promise<Fleet>

const DRIVERS: Readonly<Record<DriverName, Prepare>> = {
  processes: prepareProcesses,
  containers: async (plan, workspace, signal) => {
    // Loaded on demand, because testcontainers takes long to load.
    const { prepareContainers } = await import('./containers/container-fleet.ts')
    return prepareContainers(plan, workspace, signal)
  },
}

/** Waits for all nodes even if one fails, because a pending start cannot be cleaned up. */
async function startAll(nodes: readonly DriverNode[]): Promise<void> {
  const results = await Promise.allSettled(nodes.map((node) => node.start()))
  const failed = results.find((result) => result.status === 'rejected')
  if (failed) throw failed.reason
}
