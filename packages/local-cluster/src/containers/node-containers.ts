/**
 * Like a pod, a node has two containers: its server, and an idle one that keeps its address. So the ports of a stopped server refuse
 * connections, as they do with the processes driver.
 */
import { tmpdir, userInfo } from 'node:os'
import { GenericContainer, PullPolicy, type WaitStrategy } from 'testcontainers'
import { CLUSTER_LABEL, type Workspace } from '../workspace.ts'
import { mountsForNode } from './mount-node.ts'
import type { PrivateNetwork } from './private-network.ts'

/** What both containers of a node are made from. */
interface ContainerOptions {
  /** Unique in the cluster. */
  readonly name: string
  readonly image: string
  readonly workspace: Workspace
}

interface MachineOptions extends ContainerOptions {
  readonly network: PrivateNetwork
  readonly ip: string
}

interface ServerOptions extends ContainerOptions {
  /** The ID of the container whose address the server uses. */
  readonly machine: string
  readonly env: Readonly<Record<string, string>>
  readonly flags: readonly string[]
}

/** Starts the idle container, and returns its ID. */
export const startMachine = async ({ network, ip, ...options }: MachineOptions): Promise<string> => {
  const container = await new OwnContainer(options)
    .withAddress(network, ip)
    .withBindMounts(mountsForNode())
    .withEntrypoint([process.execPath, '--eval', 'setInterval(() => {}, 2 ** 30)'])
    .start()
  return container.getId()
}

/**
 * Starts a server, and returns the ID of its container. Its data is in the workspace, and belongs to the user who runs the test. It can read
 * the temporary files that its settings name, such as a key.
 */
export const startServer = async ({ machine, env, flags, ...options }: ServerOptions): Promise<string> => {
  const { directory } = options.workspace
  const { uid, gid } = userInfo()
  const container = await new OwnContainer(options)
    .withNetworkMode(`container:${machine}`)
    .withBindMounts([
      { source: tmpdir(), target: tmpdir(), mode: 'ro' },
      { source: directory, target: directory, mode: 'rw' },
    ])
    .withUser(`${uid}:${gid}`)
    .withEnvironment({ ...env })
    .withCommand([...flags])
    .start()
  return container.getId()
}

/** The clean-up of testcontainers is disabled, because it needs an image from a registry. */
class OwnContainer extends GenericContainer {
  constructor({ name, image, workspace }: ContainerOptions) {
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
