import type { ErrorDefinition } from './error-definition.ts'
import { fileErrors } from './file-errors.ts'
import { ingressErrors } from './ingress-errors.ts'
import { pluginErrors } from './plugin-errors.ts'
import { usageErrors } from './usage-errors.ts'

/** The layers by the first digit of a code. */
export const errorLayers = {
  1: 'usage, configuration, plugins and files',
  2: 'network: address, DNS, TCP, TLS, HTTP/2',
  3: 'gRPC',
  4: 'Restate service',
  5: 'decoding, and facts of plugins',
  6: 'the run itself',
  7: 'checks',
  9: 'restate-preflight itself',
} as const

const define = <const Catalogue extends Readonly<Record<`RP${number}`, ErrorDefinition>>>(
  catalogue: Catalogue,
) => ({ ...catalogue, ...ingressErrors, ...pluginErrors, ...fileErrors })

/** All errors that restate-preflight reports. The texts about Restate are based on the answers of real servers (1.6.2 and 1.7.12). */
export const errorCatalogue = define({
  ...usageErrors,
  RP1101: {
    title: 'plugin not found',
    meaning: 'There is no package or file with this name from `plugins`.',
    fix: ['Install the package in the folder of the configuration, or correct the path.'],
  },
  RP1102: {
    title: 'plugin failed to load',
    meaning: 'The plugin threw an exception while it was loaded.',
    fix: ['Fix the plugin, or remove it from `plugins`.'],
  },
  RP1103: {
    title: 'plugin took too long to load',
    meaning: 'The plugin was not loaded within the time limit.',
    fix: [
      'Move slow code out of the import of the plugin and into its collectors, or remove the plugin from `plugins`.',
    ],
  },
  RP1104: {
    title: 'invalid plugin',
    meaning: 'The module does not export the result of `definePlugin`, or one of its checks is invalid.',
    fix: ['Correct what the message shows. A plugin exports the result of `definePlugin` as default.'],
  },
  RP1105: {
    title: 'unsupported plugin API version',
    meaning: 'The plugin needs a plugin API version that this version of restate-preflight does not support.',
    fix: ['Update the plugin or restate-preflight, so that both use the same API version.'],
  },
  RP1106: {
    title: 'duplicate check ID',
    meaning: 'Two loaded checks have the same ID.',
    fix: ['Give each check its own ID, and list each plugin only once in `plugins`.'],
  },
  RP2001: {
    title: 'host name not found',
    meaning: 'The host name does not exist in DNS.',
    fix: ['Correct the host name, or run restate-preflight in a network that can resolve it.'],
  },
  RP2002: {
    title: 'DNS did not answer',
    meaning: 'The DNS server failed or did not answer, so the host name could not be resolved.',
    fix: ['Check the DNS settings of this machine, or use an IP address.'],
  },
  RP2101: {
    title: 'connection refused',
    meaning:
      'The host can be reached, but no process listens on the port. The node is down, or the port is wrong.',
    fix: ['Start the node, or correct the port. The default fabric port is 5122.'],
  },
  RP2102: {
    title: 'host unreachable',
    meaning: 'There is no route to the host.',
    fix: ['Check the network, the routes and the firewall between this machine and the node.'],
  },
  RP2103: {
    title: 'connection timed out',
    meaning:
      'The host did not accept the connection within the connection timeout. A firewall drops the packets, the host is down, or the process has hung for so long that its queue of new connections is full.',
    fix: [
      'Check the firewall and whether the host is up. If the process hangs, restart it. If the network is slow, increase --connect-timeout.',
    ],
  },
  RP2104: {
    title: 'connection closed',
    meaning: 'The node closed the connection before it answered.',
    fix: ['Check the log of the node, and the log of any proxy in between.'],
  },
  RP2201: {
    title: 'TLS used for a plaintext port',
    meaning: 'The address starts with https://, but the port does not use TLS.',
    fix: ['Use http:// for this node, or enable TLS on the node.'],
  },
  RP2202: {
    title: 'certificate not trusted',
    meaning: 'The certificate of the node is not signed by a trusted certificate authority.',
    fix: ['Pass the CA certificate with --tls-ca.'],
  },
  RP2203: {
    title: 'certificate for another host',
    meaning: 'The certificate of the node is not valid for the host name in the address.',
    fix: [
      'Use a host name from the certificate, or issue a certificate for this host name.',
      'If the nodes check `tls.allowed-subject-names` instead of hosts, set `tls.anyHost` to `true` for the cluster in the configuration.',
    ],
  },
  RP2204: {
    title: 'certificate expired or not yet valid',
    meaning: 'The certificate of the node is not valid at the current time of this machine.',
    fix: ['Renew the certificate, or correct the clock of this machine.'],
  },
  RP2205: {
    title: 'client certificate rejected',
    meaning: 'The node requires a client certificate that it trusts.',
    fix: [
      'Pass a valid client certificate with --tls-cert and --tls-key. An authority in `ca-files` of the node must have issued it.',
    ],
  },
  RP2206: {
    title: 'plaintext used for a TLS port',
    meaning: 'The address starts with http://, but the port requires TLS.',
    fix: ['Use https:// for this node. For a private certificate authority, add --tls-ca.'],
  },
  RP2301: {
    title: 'not HTTP/2',
    meaning: 'The port does not support HTTP/2, so it is not the fabric port of a Restate node.',
    fix: ['Use the fabric port (default: 5122), not the ingress port (8080) or the admin port (9070).'],
  },
  RP2302: {
    title: 'HTTP/2 failed',
    meaning: 'The HTTP/2 connection failed with a protocol error.',
    fix: ['Try again. If the error persists, check whether a proxy in front of the node supports HTTP/2.'],
  },
  RP2303: {
    title: 'not the fabric port',
    meaning: 'The port belongs to another HTTP service, not to the fabric port of a Restate node.',
    fix: ['Use the fabric port (default: 5122), not the ingress port (8080) or the admin port (9070).'],
  },
  RP3001: {
    title: 'connected, but no answer',
    meaning:
      'The node accepted the connection but did not answer in time. It is hung, overloaded, or waiting for another node.',
    fix: [
      'Check the process (suspended, swapping or out of disk space) and its log. If only some requests hang, check the nodes that they depend on.',
    ],
  },
  RP3002: {
    title: 'not implemented',
    meaning:
      'The node does not provide this service. It does not have the required role, or its version does not support it.',
    fix: ['Check the roles and the version of the node.'],
  },
  RP3003: {
    title: 'reply too large',
    meaning: 'The reply exceeds the size limit.',
    fix: [
      'Find out which metadata has grown. If it exceeds networking.message-size-limit, the nodes cannot read it either.',
    ],
  },
  RP3004: {
    title: 'access denied',
    meaning: 'The node or a proxy denied the request.',
    fix: ['Check the client certificate, and any proxy in front of the node.'],
  },
  RP3005: {
    title: 'too many requests',
    meaning: 'The node or a proxy limits the number of requests.',
    fix: ['Try again later, and run the command less often.'],
  },
  RP3006: {
    title: 'call cancelled',
    meaning: 'The call was cancelled by restate-preflight or by the node before it was answered.',
    fix: ['Try again, with a longer --timeout if necessary.'],
  },
  RP3099: {
    title: 'gRPC error',
    meaning: 'The node returned an error that restate-preflight does not know.',
    fix: [
      'Read the error message of the node. If the node is healthy, report the message to restate-preflight.',
    ],
  },
  RP4001: {
    title: 'metadata store not provisioned here',
    meaning:
      'The metadata store that this node uses is not provisioned. The cluster itself is unprovisioned only if all nodes report this.',
    fix: [{ text: 'Before you provision anything, run', command: 'restate-preflight status' }],
  },
  RP4002: {
    title: 'not the metadata leader',
    meaning: 'This metadata server is not the leader. It returned the address of the leader.',
    fix: ['No action needed. Reads are sent to the leader.'],
  },
  RP4003: {
    title: 'no metadata leader',
    meaning:
      'This metadata server does not know a leader. An election is in progress, or the quorum is lost.',
    fix: [
      'If this lasts longer than a few seconds, start the metadata servers that are down. Do not provision.',
    ],
  },
  RP4004: {
    title: 'service not ready',
    meaning: 'The node is up, but the role that provides this service has not started yet.',
    fix: [{ text: 'Wait. To see what the node is waiting for, run', command: 'restate-preflight status' }],
  },
  RP4005: {
    title: 'metadata leader not ready for reads',
    meaning: 'The metadata leader was just elected and has not committed an entry in its term yet.',
    fix: ['Try again after a second.'],
  },
  RP4006: {
    title: 'metadata leadership lost',
    meaning: 'The metadata leader stepped down while it processed the request.',
    fix: ['Try again. If the error persists, check the network between the metadata servers.'],
  },
  RP4007: {
    title: 'not a member of the metadata store',
    meaning: 'The node runs a metadata server on standby. It is not a member of the metadata store.',
    fix: [
      {
        text: 'No action needed. To make the node a member, use its ID for <NODE>, and run',
        command: 'restatectl metadata-server add-node <NODE>',
      },
    ],
  },
  RP4008: {
    title: 'metadata server stopped',
    meaning: 'The metadata server on this node was shut down or panicked.',
    fix: ['Check the log of the node.'],
  },
  RP4009: {
    title: 'different cluster',
    meaning: 'The node belongs to a cluster with a different name or fingerprint.',
    fix: ['Check which cluster the address belongs to. Do not provision.'],
  },
  RP4010: {
    title: 'no metadata server configured',
    meaning: 'The node has no metadata server addresses.',
    fix: ['Set metadata-client.addresses in the configuration of the node.'],
  },
  RP4011: {
    title: 'node cannot reach a peer',
    meaning: 'The node is up, but it could not connect to another node that it needed.',
    fix: ['Check the peer that the message names, then the network between the two nodes.'],
  },
  RP4012: {
    title: 'peer stopped answering the node',
    meaning:
      'The node lost its connection to another node, because the peer hangs or its network is interrupted.',
    fix: ['Check the peer that the message names. Metadata calls recover after a new leader is elected.'],
  },
  RP4015: {
    title: 'no such metadata key',
    meaning: 'The metadata store does not contain this key.',
    fix: [
      {
        text: 'The keys schema_registry and rule_book do not exist until they are first used. To list all keys, run',
        command: 'restate-preflight metadata list',
      },
    ],
  },
  RP4099: {
    title: 'Restate error',
    meaning: 'The node returned a Restate error that restate-preflight does not know.',
    fix: [
      'Read the error message of the node. If the node is healthy, report the message to restate-preflight.',
    ],
  },
  RP5001: {
    title: 'metadata value cannot be decoded',
    meaning: 'The value in the metadata store is damaged or has an unknown format.',
    fix: [{ text: 'Run', command: 'restate-preflight check consistency/metadata-decodable' }],
  },
  RP5002: {
    title: 'reply cannot be decoded',
    meaning: 'The reply is not a valid message of this service.',
    fix: ['Check that the address belongs to a Restate node, and that its version is supported.'],
  },
  RP6001: {
    title: 'run timed out',
    meaning: 'The timeout for the whole run expired before this could be read.',
    fix: ['Increase --timeout, or select fewer checks.'],
  },
  RP6002: {
    title: 'interrupted',
    meaning: 'The run was interrupted before this could be read.',
    fix: ['Run the command again.'],
  },
  RP6003: {
    title: 'not in the snapshot',
    meaning:
      'The snapshot does not contain this fact. It was created for other checks or by an older version.',
    fix: ['Create a new snapshot with this version and the same plugins.'],
  },
  RP6004: {
    title: 'no node available',
    meaning: 'None of the nodes that answer could provide this data.',
    fix: ['Start the nodes that do not answer, or restore their network connection.'],
  },
  RP6005: {
    title: 'node skipped',
    meaning:
      'With --single-address, only the given nodes are read. Other nodes are skipped: they neither pass nor fail.',
    fix: ['To read all nodes, remove --single-address.'],
  },
  RP6006: {
    title: 'not reachable from this machine',
    meaning:
      'This machine cannot connect to the node, but the cluster reports it as alive. Checks that need an answer from the node itself skip it.',
    fix: [
      'Run restate-preflight in a network that can reach the nodes, or map their addresses with `addressMap` in the configuration.',
    ],
  },
  RP6007: {
    title: 'leader may be stuck or busy',
    meaning:
      'The leader of a partition has records to apply. One snapshot cannot show whether it makes progress, and no second one was available.',
    fix: ['Run the check again. If you used `--confirm off`, remove it.'],
  },
  RP6008: {
    title: 'cluster changed during the check',
    meaning:
      'A node, a connection between nodes, a partition or the metadata store stopped working during the last re-check, so earlier results are out of date.',
    fix: [
      { text: 'To find out what keeps failing, run', command: 'restate-preflight status --watch' },
      'Run the check again when the cluster is stable.',
    ],
  },
  RP7001: {
    title: 'check threw an exception',
    meaning: 'This is a bug in the check, not a problem of the cluster.',
    fix: ['Fix the check, or report the error to its author. Until then, skip the check with --skip.'],
  },
  RP7002: {
    title: 'check took too long',
    meaning: 'The check did not finish in time. This is a bug in the check, not a problem of the cluster.',
    fix: ['Fix the check, or report the error to its author. Until then, skip the check with --skip.'],
  },
  RP7003: {
    title: 'check returned an invalid result',
    meaning: 'The check is asynchronous, returned a value, or reported too many findings.',
    fix: ['Fix the check, or report the error to its author. Until then, skip the check with --skip.'],
  },
  RP9001: {
    title: 'internal error',
    meaning: 'restate-preflight failed because of a bug.',
    fix: ['Report the error message, with a snapshot if you have one.'],
  },
})

/** A code of the catalogue: `RP` and four digits. The first digit is the layer. */
export type ErrorCode = keyof typeof errorCatalogue

/** Codes that are no longer used. They must not be reused. */
export const retiredErrorCodes: readonly string[] = [
  'RP1021',
  'RP1022',
  'RP1023',
  'RP1109',
  'RP1130',
  'RP1131',
  'RP1132',
  'RP1133',
  'RP1134',
  'RP1135',
  'RP1136',
  'RP1137',
  'RP1138',
  'RP1139',
  'RP1140',
  'RP1207',
  'RP1208',
  'RP1215',
  'RP1216',
  'RP1217',
  'RP1218',
  'RP1219',
  'RP4013',
  'RP4014',
  'RP5005',
  'RP7004',
  'RP7005',
  'RP7006',
  'RP7007',
  'RP7008',
  'RP7009',
]

/** Whether a text is a code of the catalogue. */
export const isErrorCode = (code: string): code is ErrorCode => Object.hasOwn(errorCatalogue, code)
