import type { ErrorRecord } from '../model/error-record.ts'
import { preflight } from '../steps/command.ts'
import { mayBeOperated } from '../error/operator.ts'
import { toAction, type Action, type ActionText } from '../steps/action.ts'
import { facts } from '../facts/facts.ts'
import { hasExternalMetadataStore } from '../metadata/metadata-store.ts'
import { plainAddress, type PodView } from '../model/index.ts'
import { factOf, type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import { compareText } from '../words/compare-text.ts'
import { agree } from '../words/words.ts'
import { planProvision, provisionCommand, type ProvisionPlan } from './provision-plan.ts'
import type { AnsweringNode, ReviewLine, ReviewTopic } from './review-line.ts'
import { cutOffFromThemselves } from '../cluster/own-address.ts'
import { errorCodes } from '../error/catalogue.ts'

/** A review of an unprovisioned cluster: whether it is ready to be provisioned. */
export interface ProvisionReview {
  readonly lines: readonly ReviewLine[]
  /** The command that provisions the cluster; null if a problem must be fixed first. */
  readonly plan: ProvisionPlan | null
  /** What to do, in order. */
  readonly nextSteps: readonly Action[]
}

/** Reviews the nodes that answer. Pure; meant for clusters in the state `unprovisioned`. */
export const reviewProvisioning = (snapshot: Snapshot): ProvisionReview => {
  const nodes = answeringNodes(snapshot)
  const asked = askedPeers(snapshot)
  const isExternal = isStoreExternal(snapshot, nodes)
  const plan = planProvision(nodes, isExternal, certifiedName(snapshot))
  const lines = [
    nodesLine(snapshot, nodes),
    clusterNameLine(nodes),
    rolesLine(nodes, isExternal),
    isExternal
      ? line('metadata addresses', 'ok', 'the metadata store is outside of the cluster, and empty')
      : metadataAddressesLine(snapshot, nodes, asked),
    versionsLine(nodes, asked),
    plan.line,
  ]
  const fixes = lines.flatMap(({ fix }) => fix ?? [])
  return {
    lines,
    plan: fixes.length === 0 ? plan.plan : null,
    nextSteps: (fixes.length > 0 || plan.plan === null
      ? [
          ...fixes,
          {
            text: 'Then check again:',
            command: preflight('status', ...flagsFor(snapshot, snapshot.addresses)),
          },
        ]
      : stepsToProvision(plan.plan, snapshot)
    ).map(toAction),
  }
}

/** Nodes behind a shared name are read by their IP addresses, which their certificates may not contain. */
const certifiedName = ({ addresses, nodes }: Snapshot): string | undefined =>
  addresses.find((url) => url.startsWith('https:') && !nodes.some(({ address }) => address === url))

/** In Kubernetes, the namespace leads to all pods. An address would hide the others. */
const flagsFor = ({ kubernetes }: Snapshot, addresses: readonly string[]): readonly string[] =>
  kubernetes === undefined ? ['-s', addresses.join(',')] : []

const stepsToProvision = (plan: ProvisionPlan, snapshot: Snapshot): readonly ActionText[] => [
  {
    text: 'Make sure that all nodes of the cluster answer, and that none of them was provisioned before. If nodes are missing, add their addresses with --address and run this command again.',
  },
  ...([plan.address, ...snapshot.addresses].some(mayBeOperated)
    ? [
        'If a RestateCluster sets `cluster.autoProvision`, skip the next step: only the operator may provision that cluster.',
      ]
    : []),
  {
    text: `Provision the cluster once, on this node only. ${replicationAdvice(plan)}The node's \`default-num-partitions\` applies permanently:`,
    command: provisionCommand(plan),
  },
  {
    text: 'Then wait:',
    command: preflight('wait', '--for', 'serving', ...flagsFor(snapshot, [plan.address])),
  },
]

/** Restate's default is one copy. If `CI` is set, `restatectl provision` applies it without a question. */
const replicationAdvice = ({ logReplication, partitionReplication }: ProvisionPlan): string => {
  if (logReplication < 2 && partitionReplication < 2) return ''
  const subject = logReplication > partitionReplication ? 'log-' : 'partition-'
  const flag = `--${logReplication === partitionReplication ? '' : subject}replication`
  return `Add \`${flag} 2\`, unless the nodes set \`default-replication\`. `
}

/** Without node IDs, a node that was reached through several addresses is recognized by the addresses that it advertises. */
const answeringNodes = (snapshot: Snapshot): readonly AnsweringNode[] => {
  const found = snapshot.nodes
    .flatMap(({ key, address }) => {
      const fact = factOf(snapshot, facts.ident, key)
      return fact.status === 'collected' ? [{ address, ident: fact.value }] : []
    })
    .toSorted((a, b) => compareText(a.address, b.address))
  const nodes = Map.groupBy(found, ({ address, ident: { advertisedAddresses: own } }) =>
    own.length === 0 ? address : own.toSorted().join(' '),
  )
  return [...nodes.values()].flatMap((same) => {
    const advertised = same.find(({ address, ident }) =>
      ident.advertisedAddresses.map(plainAddress).includes(address),
    )
    // Nodes in containers can all advertise an address that is none of theirs.
    return advertised ?? same
  })
}

const line = (
  topic: ReviewTopic,
  status: ReviewLine['status'],
  text: string,
  fix: ActionText | null = null,
): ReviewLine => ({ topic, status, text, fix: fix === null ? null : toAction(fix) })

const nodesLine = (snapshot: Snapshot, nodes: readonly AnsweringNode[]): ReviewLine => {
  const silent = snapshot.addresses.filter(
    (address) => factOf(snapshot, facts.addressContact, address).status === 'unavailable',
  )
  const answering = agree(nodes.length, '1 node answers', `${nodes.length} nodes answer`)
  if (silent.length === 0) return line('nodes', 'ok', agree(nodes.length, answering, `all ${answering}`))
  return line(
    'nodes',
    'warning',
    `${answering}; no answer from ${silent.join(', ')}, which may already belong to a cluster`,
    `Start the nodes at ${silent.join(', ')}, or remove addresses that are not in use. Do not provision before that, because these nodes may already form a cluster.`,
  )
}

const clusterNameLine = (nodes: readonly AnsweringNode[]): ReviewLine => {
  const byName = Map.groupBy(nodes, ({ ident }) => ident.clusterName)
  const [name = ''] = byName.keys()
  if (byName.size === 1) return line('cluster name', 'ok', `"${name}" on all nodes`)
  const names = [...byName].map(([own, members]) => `"${own}" at ${addressesOf(members)}`).sort(compareText)
  return line(
    'cluster name',
    'warning',
    `the nodes have different cluster names: ${names.join('; ')}`,
    'Set the same cluster-name on all nodes. Start the nodes that you change with new, empty data directories, because a node does not start with the data of another cluster name.',
  )
}

/** An unprovisioned store of the cluster cannot be read, but an empty external one can. */
const isStoreExternal = (snapshot: Snapshot, nodes: readonly AnsweringNode[]): boolean =>
  hasExternalMetadataStore({ nodes: nodes.map(({ ident }) => ident) }) &&
  valuesOf(snapshot, facts.linearizableRead).size > 0

const rolesLine = (nodes: readonly AnsweringNode[], isExternal: boolean): ReviewLine => {
  const neededRoles = [...(isExternal ? [] : ['metadata-server']), 'log-server', 'worker', 'admin']
  const count = (role: string) => nodes.filter(({ ident }) => ident.roles.includes(role)).length
  const counts = neededRoles.map((role) => `${count(role)} ${role}`).join(', ')
  const missing = neededRoles.filter((role) => count(role) === 0)
  if (missing.length === 0) return line('roles', 'ok', counts)
  return line(
    'roles',
    'warning',
    `${counts}: a cluster needs at least one of each`,
    `Start a node with the role ${missing.join(', ')}, or pass its address with --address.`,
  )
}

/** Address → errors that name the peer that this node asked for metadata, in brackets. */
type AskedPeers = ReadonlyMap<string, readonly { readonly peer: string; readonly error: ErrorRecord }[]>

const askedPeers = (snapshot: Snapshot): AskedPeers => {
  // The subject of a node that has not joined is its address.
  const errors = [facts.linearizableRead, facts.stored].flatMap(({ id }) =>
    Object.entries(snapshot.facts[id] ?? {}).flatMap(([subject, fact]) =>
      fact.status === 'unavailable' && fact.error.peer !== undefined
        ? [{ address: subject, peer: plainAddress(fact.error.peer), error: fact.error }]
        : [],
    ),
  )
  return Map.groupBy(errors, ({ address }) => address)
}

/**
 * Whether an address is the headless service of these nodes, as in Restate's Helm chart and operator. Its pods have the DNS names
 * POD.SERVICE. It only leads to these nodes if each pod of their StatefulSet is one of them.
 */
const isServiceOfNodes = (peer: string, snapshot: Snapshot, nodes: readonly AnsweringNode[]): boolean => {
  const pods = valueOf(snapshot, facts.pods)?.pods ?? []
  const labelsOf = (address: string) => /^\w+:\/\/([^:/]+)/.exec(address)?.[1]?.split('.') ?? []
  const [service, namespace = snapshot.kubernetes?.namespace] = labelsOf(peer)
  const hosts = nodes.flatMap(({ address, ident }) => [address, ...ident.advertisedAddresses]).map(labelsOf)
  const members = pods.filter(({ name }) => hosts.some(([pod, own]) => pod === name && own === service))
  const statefulSetOf = ({ name }: PodView) => name.replace(/-\d+$/, '')
  const statefulSets = new Set(members.map(statefulSetOf))
  return (
    namespace === snapshot.kubernetes?.namespace &&
    members.length > 0 &&
    pods.every((pod) => members.includes(pod) || !statefulSets.has(statefulSetOf(pod)))
  )
}

const metadataAddressesLine = (
  snapshot: Snapshot,
  nodes: readonly AnsweringNode[],
  asked: AskedPeers,
): ReviewLine => {
  const [cutOff] = cutOffFromThemselves(snapshot)
  if (cutOff !== undefined)
    return line(
      'metadata addresses',
      'warning',
      `${cutOff.node} cannot connect to its own address ${cutOff.address}`,
      `Set bind-ip so that the node listens at ${cutOff.address}, or correct its advertised-address. Then restart it.`,
    )
  const known = new Set(
    [
      ...snapshot.addresses,
      ...nodes.flatMap(({ address, ident }) => [address, ...ident.advertisedAddresses]),
    ].map(plainAddress),
  )
  const strays = nodes.flatMap(({ address }) =>
    [...new Set((asked.get(address) ?? []).map(({ peer }) => peer))]
      .filter((peer) => !known.has(peer) && !isServiceOfNodes(peer, snapshot, nodes))
      .map((peer) => ({ address, peer })),
  )
  if (strays.length > 0) {
    const peers = [...new Set(strays.map(({ peer }) => peer))].sort(compareText)
    return line(
      'metadata addresses',
      'warning',
      strays
        .map(
          ({ address, peer }) =>
            `${address} uses the metadata server ${peer}, which is not one of these nodes`,
        )
        .join('; '),
      {
        text: `Check ${peers.join(', ')} as well. If a cluster answers, the node belongs to it and must not be provisioned. If not, correct its metadata-client.addresses and restart it.`,
        command: preflight('status', '-s', [...new Set([...snapshot.addresses, ...peers])].join(',')),
      },
    )
  }
  // Only a metadata server can confirm that there is no cluster yet.
  const unconfirmed = nodes.filter(({ address }) => {
    const read = factOf(snapshot, facts.linearizableRead, address)
    return read.status === 'unavailable' && read.error.code !== errorCodes.storeNotProvisioned
  })
  if (unconfirmed.length > 0)
    return line(
      'metadata addresses',
      'warning',
      `no metadata server has answered through ${addressesOf(unconfirmed)}`,
      `Check that ${addressesOf(unconfirmed)} can reach all servers in metadata-client.addresses. Do not provision before that, because these servers may already form a cluster.`,
    )
  const unseen = nodes.filter(({ address }) => !asked.has(address))
  if (unseen.length > 0) {
    return line(
      'metadata addresses',
      'unknown',
      unseen.length === nodes.length
        ? 'no node reported its metadata server addresses'
        : `the metadata server addresses of these nodes are unknown: ${addressesOf(unseen)}`,
    )
  }
  return line('metadata addresses', 'ok', 'as far as known, all nodes use metadata servers in this list')
}

/**
 * A node reports its version only after it has joined. Its error for an unprovisioned metadata store shows it approximately: INTERNAL up to
 * 1.6, UNAVAILABLE since 1.7 (seen on 1.6.2 and 1.7.12).
 */
const versionsLine = (nodes: readonly AnsweringNode[], asked: AskedPeers): ReviewLine => {
  const generationOf = ({ address }: AnsweringNode): string | null => {
    const error = asked
      .get(address)
      ?.find(({ error: { code } }) => code === errorCodes.storeNotProvisioned)?.error
    if (error === undefined) return null
    return error.grpcStatus === 'INTERNAL' ? '1.6 or older' : '1.7 or later'
  }
  const byGeneration = Map.groupBy(nodes, generationOf)
  const [only] = byGeneration.keys()
  if (byGeneration.size === 1 && only != null)
    return line(
      'versions',
      'ok',
      `all nodes run Restate ${only}; the exact version is known after they have joined`,
    )
  if (byGeneration.has(null))
    return line('versions', 'unknown', 'nodes report their version only after they have joined')
  const versions = [...byGeneration].map(([generation, own]) => `${generation} at ${addressesOf(own)}`)
  return line(
    'versions',
    'warning',
    `the nodes run different versions of Restate: ${versions.sort(compareText).join('; ')}`,
    'Install the same version on all nodes. If a node with an older version joins, the cluster permanently loses features.',
  )
}

const addressesOf = (nodes: readonly AnsweringNode[]): string =>
  nodes.map(({ address }) => address).join(', ')
