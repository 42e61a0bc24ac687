import { dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { LocalNode } from '../types.ts'
import { CLUSTER_LABEL } from '../workspace.ts'
import { mountsForNode } from './mount-node.ts'

export interface ServiceContainerOptions {
  /** A module of this repository. It prints `ready` when it listens. */
  readonly script: string
  /** The name by which the nodes reach it. Replicas share one. */
  readonly host: string
  readonly env: Readonly<Record<string, string>>
}

const modules = fileURLToPath(new URL('../../../../node_modules', import.meta.url))

/**
 * Runs a Node.js program in the network of a node of the containers driver. It mounts the Node.js of this machine into the image of the
 * node, so that nothing is pulled or built. Disposing sends SIGTERM. Otherwise, the container is removed with the cluster.
 */
export const startServiceContainer = async (
  { containerId = '' }: LocalNode,
  { script, host, env }: ServiceContainerOptions,
): Promise<AsyncDisposable> => {
  const { GenericContainer, getContainerRuntimeClient, PullPolicy, Wait } = await import('testcontainers')
  const { Config } = await (await getContainerRuntimeClient()).container.getById(containerId).inspect()
  const network = Config.Labels[CLUSTER_LABEL] ?? ''
  // `withNetworkAliases` would also connect it to the default network.
  class Replica extends GenericContainer {
    constructor() {
      super(Config.Image)
      this.createOpts.NetworkingConfig = { EndpointsConfig: { [network]: { Aliases: [host] } } }
    }
  }
  const container = await new Replica()
    .withPullPolicy(PullPolicy.neverPull())
    .withAutoCleanup(false)
    .withLabels(Config.Labels)
    .withNetworkMode(network)
    .withBindMounts(mountsForNode(modules, dirname(script)))
    .withEntrypoint([process.execPath, script])
    .withEnvironment({ ...env })
    .withWaitStrategy(Wait.forLogMessage(/^ready/))
    .withStartupTimeout(120_000)
    .start()
  return { [Symbol.asyncDispose]: async () => void (await container.stop({ timeout: 30_000 })) }
}
