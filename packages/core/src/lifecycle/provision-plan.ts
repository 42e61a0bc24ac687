import { type Command, commandText, restatectl } from '../steps/command.ts'
import { agree, counted } from '../words/words.ts'
import type { AnsweringNode, ReviewLine } from './review-line.ts'

/** How to provision the cluster. The number of partitions is left to the settings of the node. */
export interface ProvisionPlan {
  readonly address: string
  /** This field and the next are the recommended minimum. */
  readonly logReplication: number
  readonly partitionReplication: number
  /** The default of Restate, which applies unless the node sets `default-num-partitions`. */
  readonly partitions: number
  /** For scripts, which cannot review the settings of the node. It asks for two copies where possible, even if the node is configured with more. */
  readonly command: string
}

/** The default of Restate. `restatectl config set` cannot change the number later. */
const defaultPartitions = 24

/** A provisioning plan for the nodes. The plan is null if no node can be provisioned. */
export const planProvision = (
  nodes: readonly AnsweringNode[],
  isStoreExternal: boolean,
  address?: string,
): { readonly plan: ProvisionPlan | null; readonly line: ReviewLine } => {
  const withRole = (role: string) => nodes.filter(({ ident }) => ident.roles.includes(role))
  // Unless the store is external, a node without the metadata-server role refuses to provision (`metadata-providers/src/replicated.rs`).
  const [seed] = isStoreExternal ? nodes : withRole('metadata-server')
  const servers = {
    logServers: withRole('log-server').length,
    workers: withRole('worker').length,
    members: isStoreExternal ? null : withRole('metadata-server').length,
  }
  const logReplication = copiesFor(servers.logServers)
  const partitionReplication = copiesFor(servers.workers)
  const line = replicationLine(servers, logReplication, partitionReplication)
  if (seed === undefined || logReplication === 0 || partitionReplication === 0) return { plan: null, line }
  const plan = {
    address: address ?? seed.address,
    logReplication,
    partitionReplication,
    partitions: defaultPartitions,
  }
  return {
    plan: { ...plan, command: commandText(provisionCommand(plan, flagsForScripts(plan))) },
    line,
  }
}

/** The command of a plan. A flag would override `default-replication`, which a node does not show before it is provisioned. */
export const provisionCommand = (
  plan: Omit<ProvisionPlan, 'command'>,
  flags: readonly string[] = [],
): Command => restatectl('provision', '--address', plan.address, '--log-provider', 'replicated', ...flags)

/** Without a flag, a script would get Restate's default of one copy. */
const flagsForScripts = ({
  logReplication,
  partitionReplication,
}: Omit<ProvisionPlan, 'command'>): readonly string[] => {
  const flags: string[] = []
  if (logReplication > 1) flags.push('--log-replication', String(logReplication))
  if (partitionReplication > 1) flags.push('--partition-replication', String(partitionReplication))
  return flags
}

/** Two copies if there are two or more nodes, which is the usual choice. `restatectl config set` can increase it later. */
const copiesFor = (nodes: number): number => Math.min(nodes, 2)

interface Servers {
  readonly logServers: number
  readonly workers: number
  /** Null if the metadata is stored outside of the cluster. */
  readonly members: number | null
}

const replicationLine = (
  { logServers, workers, members }: Servers,
  log: number,
  partition: number,
): ReviewLine => {
  // `log` servers write each record, and the others must be able to read it. The metadata store needs a majority.
  const survives = Math.min(
    ...[logServers - log, log - 1, partition - 1],
    ...(members === null ? [] : [Math.floor((members - 1) / 2)]),
  )
  const advice = `${counted(logServers, 'log server')} and ${counted(workers, 'worker')} allow up to ${logServers} ${agree(logServers, 'copy', 'copies')} of a log and ${workers} of a partition; recommended: at least ${log} and ${partition}`
  return {
    topic: 'replication',
    status: survives > 0 ? 'ok' : 'warning',
    text:
      survives > 0
        ? `${advice}. The cluster tolerates the failure of one node`
        : `${advice}. The cluster does not tolerate the failure of a node. For that, it needs ${members === null ? '' : 'three metadata servers, '}three log servers and two workers`,
    fix: null,
  }
}
