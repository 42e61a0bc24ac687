import { preflight } from '../steps/command.ts'
import type { ActionText } from '../steps/action.ts'
import type { ClusterState, NodeState } from '../model/state.ts'
import { addressSteps } from './address-steps.ts'
import type { ErrorCode } from './catalogue.ts'

/** What a code means in some states. A row applies if all its conditions match. The first row that applies is used. */
export interface LifecycleMeaning {
  readonly clusters?: readonly ClusterState[]
  /** States of the node that the error is about. For errors of a proxy, this is its peer. */
  readonly nodes?: readonly NodeState[]
  /** Only if every node of the cluster answers. */
  readonly allAnswer?: true
  readonly meaning: string
  readonly fix: readonly ActionText[]
}

/** A provisioned cluster that is still starting. */
const starting = ['provisioning', 'forming', 'bootstrapping'] as const
/** A cluster that has been running before. */
const established = ['metadata-unavailable', 'reconfiguring', 'degraded', 'serving'] as const
/** A cluster whose metadata store can be read through at least one node. */
const readable = ['reconfiguring', 'degraded', 'serving'] as const
/** A node that is joining the cluster. */
const arriving = ['booting', 'joining', 'starting'] as const

/**
 * Texts for the states in which the advice of the catalogue would be misleading. Provisioning is only suggested if no node is provisioned:
 * in any other state, it would create a second cluster, so the texts warn against it.
 */
export const lifecycleMeanings: Partial<Readonly<Record<ErrorCode, readonly LifecycleMeaning[]>>> = {
  RP2101: [
    {
      clusters: starting,
      meaning:
        'No process listens on the port yet. While a cluster comes up, some nodes start later than others.',
      fix: ['Wait for the node to start. If it does not, check its log and the port.'],
    },
    {
      clusters: ['no-contact'],
      meaning: 'No process listens on the port of the given address, and no other node answers.',
      fix: [addressSteps.correct, 'If restate-server does not start, its log shows why.'],
    },
  ],
  RP3001: [
    {
      clusters: ['metadata-unavailable'],
      meaning: 'The node is waiting for the metadata store, which has lost its quorum.',
      fix: ['Start the metadata servers that are down. Do not provision.'],
    },
  ],
  RP4001: [
    {
      clusters: ['unprovisioned'],
      meaning: 'None of the nodes that answer belongs to a cluster.',
      fix: [
        {
          text: 'Make sure that no other node was provisioned before. To see which node to provision, run',
          command: preflight('status'),
        },
      ],
    },
    {
      clusters: ['split'],
      meaning: 'There are already two clusters, and this node has not joined either of them.',
      fix: ['Do not provision anything. First decide which cluster to keep.'],
    },
    {
      nodes: ['orphan'],
      meaning:
        'The cluster is provisioned, but this node cannot find it. Its metadata server addresses are wrong or unreachable.',
      fix: [
        'Do not provision it. That would create a second cluster. Correct its metadata-client.addresses or its network connection, then restart it.',
      ],
    },
    {
      clusters: starting,
      meaning:
        'The cluster was just provisioned, and this node has not joined it yet. This usually takes a second.',
      fix: [
        'Wait. If this lasts longer than 30 s, check metadata-client.addresses of the node. Do not provision again.',
      ],
    },
    {
      nodes: arriving,
      meaning: 'The cluster is provisioned, and this node is joining it. This usually takes a second.',
      fix: [
        'Wait. If this lasts longer than 30 s, check metadata-client.addresses of the node. Do not provision it.',
      ],
    },
    {
      clusters: established,
      meaning:
        'The cluster is provisioned, but the metadata store that this node uses is not. The node has just started, or it cannot find its cluster.',
      fix: [
        'Do not provision. If this lasts longer than 30 s, correct metadata-client.addresses of the node, then restart it.',
      ],
    },
  ],
  RP4003: [
    {
      clusters: starting,
      meaning:
        'The metadata store was just created, and its members are electing a leader. This usually takes a second or two.',
      fix: ['Wait. Do not provision again.'],
    },
    {
      clusters: ['metadata-unavailable'],
      meaning: 'No metadata server knows a leader, because the majority of the metadata servers is down.',
      fix: [
        'Start the metadata servers that are down, and restart those that hang, unless they have just started. Getting one back is often enough. If all of them are running, restore the network between them. Keep all data, and do not provision.',
      ],
    },
    {
      clusters: readable,
      meaning:
        'The metadata store has a leader, because it answers through other nodes. This metadata server has just started, was in an election, or has lost its connection to the others.',
      fix: [
        'Check again after 6 s. If the error persists, restore the network between this metadata server and the others.',
      ],
    },
  ],
  RP4004: [
    {
      clusters: ['unprovisioned'],
      meaning: 'Roles start after the node has joined a cluster, and no cluster is provisioned yet.',
      fix: ['No action needed. The error disappears after the cluster is provisioned.'],
    },
    {
      nodes: ['orphan'],
      meaning: 'Roles start after the node has joined its cluster, and this node cannot find its cluster.',
      fix: ['Do not provision it. Correct its metadata-client.addresses, then restart it.'],
    },
    {
      clusters: starting,
      meaning:
        'The node has joined the cluster, and its roles are starting. This usually takes less than a second.',
      fix: ['Wait. If this lasts longer than 60 s, check the log of the node. Do not provision again.'],
    },
    {
      clusters: ['metadata-unavailable'],
      meaning: 'The role cannot start because the metadata store has lost its quorum.',
      fix: ['Start the metadata servers that are down. Do not provision.'],
    },
    {
      clusters: readable,
      meaning:
        'The cluster is serving, but the role has not started on this node. The node was just restarted, or hangs during recovery.',
      fix: [
        'Wait. In the meantime, other admin nodes answer. If this lasts longer than 60 s, check the log of the node.',
      ],
    },
  ],
  RP4006: [
    {
      clusters: ['metadata-unavailable'],
      meaning:
        'The metadata leader stepped down because it can no longer reach a majority of the metadata servers.',
      fix: [
        'Start the metadata servers that are down, and restart those that hang, unless they have just started. If all of them are running, restore the network between them. Do not provision.',
      ],
    },
  ],
  RP4007: [
    {
      clusters: starting,
      meaning:
        'The node has joined the cluster, and its metadata server is about to become a member. It tries every 5 s.',
      fix: ['Wait. If it is not a member after 30 s, check the log of the metadata leader.'],
    },
  ],
  RP4008: [
    {
      nodes: ['shutting-down'],
      meaning: 'The node is shutting down, and its metadata server has already stopped.',
      fix: ['No action needed if the node was stopped on purpose.'],
    },
    {
      clusters: ['metadata-unavailable'],
      meaning: 'The metadata server on this node has stopped. Without it, the metadata store has no quorum.',
      fix: ['Before you restart the node, check its log for a panic. Keep its disk. Do not provision.'],
    },
  ],
  RP4009: [
    {
      clusters: ['split'],
      meaning:
        'The cluster was provisioned twice, and a node of one cluster connects to a node of the other.',
      fix: ['Stop all writes. Find out which cluster has the data. Do not provision anything.'],
    },
  ],
  RP4011: [
    {
      nodes: ['serving'],
      meaning: 'The peer answers restate-preflight, but not the other node.',
      fix: [
        'Restore the network between the two nodes, and check that the other node can reach the advertised address of the peer.',
      ],
    },
    {
      nodes: ['unreachable'],
      meaning: 'The peer answers neither the other node nor restate-preflight.',
      fix: ['Start the peer that the message names, or restore its network connection.'],
    },
    {
      clusters: starting,
      meaning: 'The peer has not started yet, or the node has a wrong address for it.',
      fix: [
        'Wait for the peer that the message names. If it is running, check its address. Do not provision again.',
      ],
    },
    {
      clusters: ['metadata-unavailable'],
      meaning: 'The node tries all metadata servers, and this one is down or unreachable.',
      fix: ['Start the peer that the message names. It is a metadata server. Do not provision.'],
    },
  ],
  RP4012: [
    {
      nodes: ['hung'],
      meaning: 'The peer accepts connections but does not answer, so the node closed the connection.',
      fix: [
        'Check the process of the peer that the message names. Metadata calls recover after a new leader is elected.',
      ],
    },
    {
      clusters: ['metadata-unavailable'],
      meaning:
        'The node lost its connection to a metadata server, and the metadata store has lost its quorum.',
      fix: [
        'Check the peer that the message names, and start the metadata servers that are down. Do not provision.',
      ],
    },
  ],
  RP6004: [
    {
      clusters: ['unprovisioned'],
      meaning: 'This data does not exist before the cluster is provisioned.',
      fix: [{ text: 'Follow the steps of', command: preflight('status') }],
    },
    {
      clusters: ['split'],
      meaning: 'The data was read through a node of the other cluster, so it does not apply to this one.',
      fix: [
        'First decide which cluster to keep. To check only one of them, pass only the address of one of its nodes, and add --single-address. Do not provision anything.',
      ],
    },
    {
      clusters: ['metadata-unavailable'],
      meaning: 'No node can read the metadata store, because the majority of the metadata servers is down.',
      fix: [
        'Start the metadata servers that are down, and restart those that hang, unless they have just started. If all of them are running, restore the network between them. Do not provision.',
      ],
    },
    {
      clusters: [...starting, ...readable],
      allAnswer: true,
      meaning: 'No node has this data. After a start, a node needs some seconds to collect it.',
      fix: ['If a node has just started, run the command again. Otherwise, fix the other findings first.'],
    },
  ],
}
