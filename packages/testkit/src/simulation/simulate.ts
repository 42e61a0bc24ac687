import { rpcs } from '@restate-preflight/wire'
import { codes, refusal } from './answers/answer.ts'
import type { Damage } from './model/corrupt.ts'
import { createModel } from './model/model.ts'
import { nodeNamed } from './model/questions.ts'
import { epochsOf } from './model/questions.ts'
import type { ClusterModel, NodeModel, SimulatedRole, SimulatedVersion } from './model/state.ts'
import { passTime } from './model/views.ts'
import type { SimulatedServices } from './answers/admin-api.ts'
import { hasIngress, ingressAnswer, reachesAllLeaders } from './answers/ingress.ts'
import { simulatedMetricsOf } from './answers/metrics.ts'
import { services } from './answers/services.ts'
import { createEncoder } from './answers/stored-value.ts'
import { type AdminView, openAdminServer } from './server/admin-server.ts'
import { openNodeServer, type NodeServer, type PortMode } from './server/node-server.ts'
import { applyStep, type Step } from './steps.ts'

/** The options of a simulated cluster. */
export interface SimulationOptions {
  /** The number of nodes, or the options of each one. Default 3. */
  readonly nodes?: number | readonly SimulatedNodeOptions[]
  /** Determines all random choices. The same seed and steps give the same cluster. Default 1. */
  readonly seed?: number
  /** Default 4, as in a small real cluster; 0 to 65,535. */
  readonly partitions?: number
  /** Number of copies of each partition and log record. Default 2, or 1 with one node. */
  readonly replication?: number
  /** For nodes without a version. Default 1.8.1. */
  readonly version?: SimulatedVersion
  /** Default `simulated`. */
  readonly clusterName?: string
  /**
   * `serving`: provisioned through the first node, and settled. `waiting`: all processes are running, but the cluster is not
   * provisioned. Default `serving`.
   */
  readonly from?: 'serving' | 'waiting'
  /**
   * The initial time of the cluster's clock. By default, the clock shows the time of this machine after each step, whatever time the
   * step has simulated, so that readers with their own clock see correct ages.
   */
  readonly startsAt?: Date
  /** What the Admin API shows. Default: the cluster has no Admin API. */
  readonly services?: SimulatedServices
  /** The bearer token that the Admin API requires. Default: none. */
  readonly adminToken?: string
}

/** The options of a simulated node. */
export interface SimulatedNodeOptions {
  /** Unique in the cluster; default n1, n2, … by position. */
  readonly name?: string
  readonly version?: SimulatedVersion
  /** Default: all roles. */
  readonly roles?: readonly SimulatedRole[]
  /** Whether its settings contain no other metadata server, so that it waits forever. Default false. */
  readonly orphan?: boolean
  /** An advertised address that does not work. Default: the actual address. */
  readonly advertisedAddress?: string
  /** Whether a node with 1.8.2 also advertises its port for outside tools, as `external@http://localhost:PORT`. Default false. */
  readonly isPublished?: boolean
  /** The cluster name in its settings. Default: the one of the other nodes. */
  readonly clusterName?: string
  /** Whether the node is only started by `start`. Default false. */
  readonly deferred?: boolean
}

/** A node of a simulated cluster, and its address. */
export interface SimulatedNode {
  readonly name: string
  /** The fabric address, e.g. `http://127.0.0.1:41234`. */
  readonly address: string
  /** Plain node ID; null until the node has joined. */
  readonly id: number | null
}

/**
 * A simulated cluster: real gRPC servers on ports of 127.0.0.1 that answer like Restate nodes, and an ingress for each of them that answers probes. A step has taken effect when its
 * promise resolves.
 */
export interface SimulatedCluster extends AsyncDisposable {
  /** Fabric addresses of all nodes, in order. */
  readonly addresses: readonly string[]
  readonly nodes: readonly SimulatedNode[]
  /** The URL of the Admin API; null without the option `services`. */
  readonly adminUrl: string | null
  /** Replaces what the Admin API shows. */
  setServices(services: SimulatedServices): void
  /** @throws RangeError if there is no such node. */
  node(name: string): SimulatedNode
  /** The clock of the cluster, for readers with a `now` option. */
  now(): Date
  /** Number of requests by path, for all nodes. Probes count as `/restate/invocation/ID/output`. */
  asked(): ReadonlyMap<string, number>
  /** Starts a node with its previous data, optionally with another version. */
  start(node: string, version?: SimulatedVersion): Promise<void>
  /** SIGKILL: the port of the node refuses connections. */
  kill(node: string): Promise<void>
  /** SIGSTOP: the port of the node accepts connections, but does not answer. */
  hang(node: string): Promise<void>
  /** SIGCONT, after `hang`. */
  resume(node: string): Promise<void>
  /** Kills a node, starts it with the given version, and waits until it is alive. Also for downgrades. */
  upgrade(node: string, version: SimulatedVersion): Promise<void>
  /** Disconnects nodes in different sets. Readers can still reach all nodes. Nodes that are in no set belong to the first one. */
  partition(...sets: readonly (readonly string[])[]): Promise<void>
  /** Connects all nodes again. */
  heal(): Promise<void>
  /** `restatectl provision` on a waiting node; the default is the first one. */
  provision(node?: string): Promise<void>
  /** Damages the metadata store, without using the servers. */
  corrupt(damage: Damage): Promise<void>
  /** Drains a node and removes it from the cluster. Its process exits. If it is started again, it gets a new ID. */
  remove(node: string): Promise<void>
  /** Deletes the data of a stopped log server. When the node is started again, it reports the loss and exits. */
  loseDisk(node: string): Promise<void>
  /** Sets the clock of a node ahead of the others, or behind them with a negative number. Its partitions stay where they are. */
  setClock(node: string, aheadMs: number): Promise<void>
  /** Advances the simulated time by this number of milliseconds, without waiting. */
  advance(ms: number): Promise<void>
  /** Advances the time until the cluster has settled and all nodes have noticed the changes. */
  settle(): Promise<void>
  /** Performs steps in order. @throws RangeError at the first step that is not possible. */
  run(steps: readonly Step[]): Promise<void>
  /** Closes all ports. Idempotent. */
  stop(): Promise<void>
}

/** Starts a simulated cluster. Stop it, or declare it with `await using`. */
export const simulate = async (options: SimulationOptions = {}): Promise<SimulatedCluster> => {
  const shape = shapeOf(options)
  let model: ClusterModel
  let epochMs = 0
  let encoder: ReturnType<typeof createEncoder>
  const attempts = new Map<string, number>()
  const servers: NodeServer[] = []
  const ingresses: NodeServer[] = []
  const nodeAt = (index: number): NodeModel => {
    const node = model.nodes[index]
    if (node === undefined) throw new RangeError(`there is no node ${index}`)
    return node
  }
  /**
   * With the clock of this machine, admin nodes also ask all nodes between steps, so that a reader can wait until they have noticed
   * the last step.
   */
  const seenBetweenSteps = (): ClusterModel =>
    options.startsAt === undefined ? passTime(model, Math.max(model.now, Date.now() - epochMs)) : model
  let shown = options.services ?? {}
  const adminView = (): AdminView => {
    const node = model.nodes.find((one) => one.roles.includes('admin') && modeOf(one) === 'up')
    const canQuery = node !== undefined && reachesAllLeaders(model, node)
    const leaders = new Set(epochsOf(model).map((epoch) => epoch?.leader?.id))
    const hasOlderLeader =
      node?.version === '1.8.2' &&
      model.nodes.some(({ id, version }) => id !== null && leaders.has(id) && version !== node.version)
    return { services: shown, version: node?.version ?? null, canQuery, hasOlderLeader }
  }
  const admin = options.services && (await openAdminServer(adminView, options.adminToken))
  for (const index of shape.nodes.keys()) {
    const ingress = await openNodeServer({
      paths: [],
      rpc: () => missingService,
      get: (path) => ingressAnswer(model, nodeAt(index), path),
    })
    const ingressPort = ingress.port
    ingresses.push(ingress)
    servers.push(
      await openNodeServer({
        paths: [...routes.keys()],
        now: () =>
          new Date(
            (options.startsAt === undefined ? Date.now() : epochMs + model.now) + nodeAt(index).clockAheadMs,
          ),
        rpc: (path, request) => {
          const node = nodeAt(index)
          const rpc = routes.get(path)
          if (rpc === undefined || !isServedBy(rpc.service, node)) return missingService
          const attempt = attempts.get(node.name) ?? 0
          attempts.set(node.name, attempt + 1)
          if (path !== rpcs.getClusterState.path)
            return rpc.answer(request, {
              model,
              node,
              encoder,
              epochMs,
              attempt,
              ingressPort,
              adminPort: admin?.port,
            })
          const seen = seenBetweenSteps()
          return rpc.answer(request, {
            model: seen,
            node: seen.nodes[index] ?? node,
            encoder,
            epochMs: epochMs + node.clockAheadMs,
            attempt,
            ingressPort,
          })
        },
        get: (path) =>
          path === '/metrics'
            ? { status: 200, body: simulatedMetricsOf(model, nodeAt(index)) }
            : { status: 404, body: 'Not found' },
      }),
    )
  }
  const addresses = servers.map(({ port }) => `http://127.0.0.1:${port}`)
  model = createModel({
    ...shape,
    nodes: shape.nodes.map(({ advertisedAddress, isPublished, ...node }, index) => ({
      outsideAddress: isPublished ? `http://localhost:${servers[index]?.port}/` : undefined,
      ...{ ...node, isMisled: advertisedAddress !== undefined },
      address: `${(advertisedAddress ?? addresses[index] ?? '').replace(/\/$/, '')}/`,
    })),
  })

  /** Updates the servers and the clock from the model. */
  const settleOn = async (next: ClusterModel): Promise<void> => {
    model = next
    epochMs = options.startsAt?.getTime() ?? Date.now() - model.now
    encoder = createEncoder({ settings: model.settings, epochMs })
    await Promise.all([
      ...servers.map((server, index) => server.become(modeOf(nodeAt(index)))),
      ...ingresses.map((server, index) =>
        server.become(hasIngress(nodeAt(index)) ? modeOf(nodeAt(index)) : 'down'),
      ),
    ])
  }
  const run = async (steps: readonly Step[]): Promise<void> => {
    for (const step of steps) await settleOn(applyStep(model, step))
  }
  const only = (step: Step) => run([step])
  let stopped: Promise<unknown> | undefined
  const stop = async (): Promise<void> => {
    stopped ??= Promise.all(
      [...servers, ...ingresses, admin].map(async (server) => server?.[Symbol.asyncDispose]()),
    )
    await stopped
  }

  encoder = createEncoder({ settings: model.settings, epochMs })
  const described = ({ name, id }: NodeModel): SimulatedNode => ({
    name,
    address: addresses[model.nodes.findIndex((node) => node.name === name)] ?? '',
    id,
  })
  await settleOn(begun(model, options))
  return {
    addresses,
    get nodes() {
      return model.nodes.map(described)
    },
    adminUrl: admin === undefined ? null : `http://127.0.0.1:${admin.port}`,
    setServices: (next) => void (shown = next),
    node: (name) => described(nodeNamed(model, name)),
    now: () => new Date(epochMs + model.now),
    asked: () => {
      const counts = new Map<string, number>()
      for (const { asked } of [...servers, ...ingresses]) {
        for (const [url, count] of asked) {
          const path = url.replace(/inv_\w+/, 'ID')
          counts.set(path, (counts.get(path) ?? 0) + count)
        }
      }
      return counts
    },
    start: (node, version) => only({ do: 'start', node, ...(version !== undefined && { version }) }),
    kill: (node) => only({ do: 'kill', node }),
    hang: (node) => only({ do: 'hang', node }),
    resume: (node) => only({ do: 'resume', node }),
    upgrade: (node, version) => only({ do: 'upgrade', node, version }),
    partition: (...sets) => only({ do: 'partition', sets }),
    heal: () => only({ do: 'heal' }),
    provision: (node = nodeAt(0).name) => only({ do: 'provision', node }),
    corrupt: (damage) => only({ do: 'corrupt', ...damage }),
    loseDisk: (node) => only({ do: 'lose-disk', node }),
    remove: (node) => only({ do: 'remove', node }),
    setClock: (node, aheadMs) => only({ do: 'set-clock', node, aheadMs }),
    advance: (ms) => only({ do: 'advance', ms }),
    settle: () => only({ do: 'settle' }),
    run,
    stop,
    [Symbol.asyncDispose]: stop,
  }
}

const routes = new Map(services.map((rpc) => [rpc.path, rpc]))

const allRoles: readonly SimulatedRole[] = [
  'http-ingress',
  'admin',
  'worker',
  'log-server',
  'metadata-server',
]

const shapeOf = ({
  nodes = 3,
  seed = 1,
  partitions = 4,
  version = '1.8.1',
  clusterName = 'simulated',
  replication,
}: SimulationOptions) => {
  const wanted = typeof nodes === 'number' ? Array.from({ length: nodes }, () => ({})) : nodes
  if (wanted.length === 0) throw new RangeError('a cluster needs at least one node')
  if (!Number.isInteger(partitions) || partitions < 0 || partitions > 65_535) {
    throw new RangeError(`invalid number of partitions: ${partitions}. Use 0 to 65535.`)
  }
  const copies = replication ?? Math.min(2, wanted.length)
  return {
    ...{ seed, clusterName, partitions, logReplication: copies, partitionReplication: copies },
    nodes: wanted.map((node: SimulatedNodeOptions, index) => ({
      name: node.name ?? `n${index + 1}`,
      version: node.version ?? version,
      roles: node.roles ?? allRoles,
      knowsOthers: node.orphan !== true,
      clusterName: node.clusterName ?? clusterName,
      advertisedAddress: node.advertisedAddress,
      isPublished: node.isPublished === true,
    })),
  }
}

/** The initial model: all nodes that are not deferred are running, and the cluster is provisioned if it should be serving. */
const begun = (model: ClusterModel, { nodes, from = 'serving' }: SimulationOptions): ClusterModel => {
  const isDeferred = (index: number) => typeof nodes === 'object' && nodes[index]?.deferred === true
  const started = model.nodes.filter((_, index) => !isDeferred(index))
  const steps: readonly Step[] = [
    ...started.map(({ name }): Step => ({ do: 'start', node: name })),
    { do: 'advance', ms: 2_000 },
    ...(from === 'waiting'
      ? []
      : [
          { do: 'provision', node: started[0]?.name ?? '' } as const,
          { do: 'settle' } as const,
          // Old enough that no node counts as recently started.
          { do: 'advance', ms: 60_000 } as const,
        ]),
  ]
  return steps.reduce(applyStep, model)
}

const modeOf = ({ life }: NodeModel): PortMode => {
  if (life.phase === 'down') return 'down'
  return life.isHung ? 'hung' : 'up'
}

/** The services that need a role. */
const roles: ReadonlyMap<string, SimulatedRole> = new Map([
  ['restate.metadata_server_svc.MetadataServerSvc', 'metadata-server'],
  ['restate.cluster_ctrl.ClusterCtrlSvc', 'admin'],
])

/** Restate answers with HTTP 404, which a gRPC server cannot send. This is the status that grpc-js reports for it. */
const missingService = refusal(codes.unimplemented, 'Received HTTP status code 404')

const isServedBy = (service: string, node: NodeModel): boolean => {
  const role = roles.get(service)
  return role === undefined || node.roles.includes(role)
}
