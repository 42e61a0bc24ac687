import { join } from 'node:path'
import type { Fleet } from '../driver.ts'
import { findFreePorts } from '../free-ports.ts'
import type { ClusterPlan } from '../plan.ts'
import { defaultMetadataAddresses, serverEnvironment, type NodeSockets } from '../settings.ts'
import type { Workspace } from '../workspace.ts'
import { ProcessNode } from './process-node.ts'

const PORTS_PER_NODE = 3

/** Runs servers as child processes on 127.0.0.1. */
export async function prepareProcesses(
  plan: ClusterPlan,
  workspace: Workspace,
  signal: AbortSignal,
): Promise<Fleet> {
  const ports = await findFreePorts(plan.nodes.length * PORTS_PER_NODE)
  const scheme = plan.tls === undefined ? 'http' : 'https'
  const sockets = plan.nodes.map(({ name, host }, index) => {
    const own = ports.slice(index * PORTS_PER_NODE)
    return host === 'unix'
      ? { ...socketsOf(own, scheme), address: `unix:${join(workspace.directory, name, 'fabric.sock')}` }
      : socketsOf(own, scheme, host)
  })
  const metadataAddresses = defaultMetadataAddresses(
    plan,
    sockets.map((each) => each.address),
  )
  const nodes = plan.nodes.map((node, index) => {
    const own = sockets[index]
    if (own === undefined) throw new Error(`no ports for node ${node.name}`)
    return new ProcessNode({
      plan: node,
      clusterName: plan.clusterName,
      tls: plan.tls,
      sockets: own,
      env: serverEnvironment(plan, node, own, metadataAddresses, workspace.directory),
      workspace,
      dataDir: join(workspace.directory, node.name),
      startTimeoutMs: plan.startTimeoutMs,
      signal,
    })
  })
  return {
    nodes,
    hostAddress: '127.0.0.1',
    dispose: async () => {
      await Promise.all(nodes.map((node) => node.kill()))
    },
  }
}

function socketsOf(
  [fabric, ingress, admin]: readonly number[],
  scheme: 'http' | 'https',
  host = '127.0.0.1',
): NodeSockets {
  return {
    fabric: `${host.startsWith('[') ? host : '127.0.0.1'}:${fabric}`,
    ingress: `127.0.0.1:${ingress}`,
    admin: `127.0.0.1:${admin}`,
    address: `${scheme}://${host}:${fabric}`,
  }
}
