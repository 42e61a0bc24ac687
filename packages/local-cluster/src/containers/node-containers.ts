/**
 * Like a pod, a node has two containers: its server, and an idle one that keeps its address. So the ports of a stopped server refuse
 * connections, as they do with the processes driver.
 */
import { GenericContainer, PullPolicy, type WaitStrategy } from 'testcontainers'
import { CLUSTER_LABEL, type Workspace } from '../workspace.ts'
import { mountsForNode } from './mount-node.ts'
import type { PrivateNetwork } from './private-network.ts'

/** What the containers of a node are made from. */
export interface NodeContainers {
  readonly plan: { readonly name: string }
  readonly image: string
  readonly network: PrivateNetwork
  readonly ip: string
  readonly env: Readonly<Record<string, string>>
  readonly workspace: Workspace
}

/** Starts both containers, and returns the ID of the one with the server. */
export const startContainers = async ({
  plan,
  image,
  network,
  ip,
  env,
  workspace,
}: NodeContainers): Promise<string> => {
  const machine = await new OwnContainer(image, workspace, `${plan.name}.machine`)
    .withAddress(network, ip)
    .withBindMounts(mountsForNode())
    .withEntrypoint([process.execPath, '--eval', 'setInterval(() => {}, 2 ** 30)'])
    .start()
  const server = await new OwnContainer(image, workspace, plan.name)
    .withNetworkMode(`container:${machine.getId()}`)
    .withEnvironment({ ...env })
    .withCommand(['--no-logo'])
    .start()
  return server.getId()
}

/** The clean-up of testcontainers is disabled, because it needs an image from a registry. */
class OwnContainer extends GenericContainer {
  constructor(image: string, workspace: Workspace, name: string) {
    super(image)
    this.withName(`${workspace.id}-${name}`)
      .withPullPolicy(PullPolicy.neverPull())
      .withAutoCleanup(false)
      .withLabels({ [CLUSTER_LABEL]: workspace.id })
      .withWaitStrategy(NO_WAIT)
  }

  /** testcontainers does not support fixed addresses. */
  withAddress({ name }: PrivateNetwork, ip: string): this {
    this.createOpts.NetworkingConfig = { EndpointsConfig: { [name]: { IPAMConfig: { IPv4Address: ip } } } }
    return this.withNetworkMode(name)
  }
}

/** Both drivers use the same health check. The checks of testcontainers need a shell in the image. */
const NO_WAIT: WaitStrategy = {
  waitUntilReady: () => Promise.resolve(),
  withStartupTimeout: () => NO_WAIT,
  isStartupTimeoutSet: () => false,
  getStartupTimeout: () => 0,
}
