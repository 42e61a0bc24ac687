import { preflight } from '../steps/command.ts'
import type { ErrorDefinition } from './error-definition.ts'

/** The errors of a request to a node: network, gRPC, and the services of Restate. */
export const nodeErrors = {
  RP2001: {
    name: 'hostNameNotFound',
    title: 'host name not found',
    kind: 'no-route',
    meaning: 'The host name does not exist in DNS.',
    fix: ['Correct the host name, or run restate-preflight in a network that can resolve it.'],
  },
  RP2002: {
    name: 'dnsDidNotAnswer',
    title: 'DNS did not answer',
    meaning: 'The DNS server failed or did not answer, so the host name could not be resolved.',
    fix: ['Check the DNS settings of this machine, or use an IP address.'],
  },
  RP2101: {
    name: 'connectionRefused',
    title: 'connection refused',
    kind: 'connection-failed',
    meaning:
      'The host can be reached, but no process listens on the port. The node is down, or the port is wrong.',
    fix: ['Start the node, or correct the port. The default fabric port is 5122.'],
  },
  RP2102: {
    name: 'hostUnreachable',
    title: 'host unreachable',
    kind: 'no-route',
    meaning: 'There is no route to the host.',
    fix: ['Check the network, the routes and the firewall between this machine and the node.'],
  },
  RP2103: {
    name: 'connectionTimedOut',
    title: 'connection timed out',
    kind: 'connect-timeout',
    meaning:
      'The host did not accept the connection within the connection timeout. A firewall drops the packets, the host is down, or the process has hung for so long that its queue of new connections is full.',
    fix: [
      'Check the firewall and whether the host is up. If the process hangs, restart it. If the network is slow, increase --connect-timeout.',
    ],
  },
  RP2104: {
    name: 'connectionClosed',
    title: 'connection closed',
    kind: 'connection-failed',
    meaning: 'The node closed the connection before it answered.',
    fix: ['Check the log of the node, and the log of any proxy in between.'],
  },
  RP2201: {
    name: 'tlsForPlaintextPort',
    title: 'TLS used for a plaintext port',
    meaning: 'The address starts with https://, but the port does not use TLS.',
    fix: ['Use http:// for this node, or enable TLS on the node.'],
  },
  RP2202: {
    name: 'certificateNotTrusted',
    title: 'certificate not trusted',
    meaning: 'The certificate of the node is not signed by a trusted certificate authority.',
    fix: ['Pass the CA certificate with --tls-ca.'],
  },
  RP2203: {
    name: 'certificateForAnotherHost',
    title: 'certificate for another host',
    meaning: 'The certificate of the node is not valid for the host name in the address.',
    fix: [
      'Use a host name from the certificate, or issue a certificate for this host name.',
      'If the nodes check `tls.allowed-subject-names` instead of hosts, set `tls.anyHost` to `true` for the cluster in the configuration.',
    ],
  },
  RP2204: {
    name: 'certificateOutOfDate',
    title: 'certificate expired or not yet valid',
    meaning: 'The certificate of the node is not valid at the current time of this machine.',
    fix: ['Renew the certificate, or correct the clock of this machine.'],
  },
  RP2205: {
    name: 'clientCertificateRejected',
    title: 'client certificate rejected',
    meaning: 'The node requires a client certificate that it trusts.',
    fix: [
      'Pass a valid client certificate with --tls-cert and --tls-key. An authority in `ca-files` of the node must have issued it.',
    ],
  },
  RP2206: {
    name: 'plaintextForTlsPort',
    title: 'plaintext used for a TLS port',
    meaning: 'The address starts with http://, but the port requires TLS.',
    fix: ['Use https:// for this node. For a private certificate authority, add --tls-ca.'],
  },
  RP2301: {
    name: 'notHttp2',
    title: 'not HTTP/2',
    kind: 'connection-failed',
    meaning: 'The port does not support HTTP/2, so it is not the fabric port of a Restate node.',
    fix: [
      'Use the fabric port (default: 5122), not the ingress port (8080) or the admin port (9070).',
      'If this machine can only reach the admin port, pass it with --admin-url instead.',
    ],
  },
  RP2302: {
    name: 'http2Failed',
    title: 'HTTP/2 failed',
    kind: 'connection-failed',
    meaning: 'The HTTP/2 connection failed with a protocol error.',
    fix: ['Try again. If the error persists, check whether a proxy in front of the node supports HTTP/2.'],
  },
  RP2303: {
    name: 'notFabricPort',
    title: 'not the fabric port',
    kind: 'connection-failed',
    meaning: 'The port belongs to another HTTP service, not to the fabric port of a Restate node.',
    fix: [
      'Use the fabric port (default: 5122), not the ingress port (8080) or the admin port (9070).',
      'If this machine can only reach the admin port, pass it with --admin-url instead.',
    ],
  },
  RP3001: {
    name: 'noAnswer',
    title: 'connected, but no answer',
    kind: 'hung',
    meaning:
      'The node accepted the connection but did not answer in time. It is hung, overloaded, waiting for another node, or still opening its data after a start.',
    fix: [
      'If the node has just started, wait. Otherwise, check the process (suspended, swapping or out of disk space) and its log. If only some requests hang, check the nodes that they depend on.',
    ],
  },
  RP3002: {
    name: 'notImplemented',
    title: 'not implemented',
    meaning:
      'The node does not provide this service. It does not have the required role, or its version does not support it.',
    fix: ['Check the roles and the version of the node.'],
  },
  RP3003: {
    name: 'replyTooLarge',
    title: 'reply too large',
    meaning: 'The reply exceeds the size limit.',
    fix: [
      'Find out which metadata has grown. If it exceeds networking.message-size-limit, the nodes cannot read it either.',
    ],
  },
  RP3004: {
    name: 'accessDenied',
    title: 'access denied',
    meaning: 'The node or a proxy denied the request.',
    fix: ['Check the client certificate, and any proxy in front of the node.'],
  },
  RP3005: {
    name: 'tooManyRequests',
    title: 'too many requests',
    meaning: 'The node or a proxy limits the number of requests.',
    fix: ['Try again later, and run the command less often.'],
  },
  RP3006: {
    name: 'callCancelled',
    title: 'call cancelled',
    meaning: 'The call was cancelled by restate-preflight or by the node before it was answered.',
    fix: ['Try again, with a longer --timeout if necessary.'],
  },
  RP3099: {
    name: 'grpcError',
    title: 'gRPC error',
    kind: 'connection-failed',
    meaning: 'The node returned an error that restate-preflight does not know.',
    fix: [
      'Read the error message of the node. If the node is healthy, report the message to restate-preflight.',
    ],
  },
  RP4001: {
    name: 'storeNotProvisioned',
    title: 'metadata store not provisioned here',
    kind: 'error-reply',
    meaning:
      'The metadata store that this node uses is not provisioned. The cluster itself is unprovisioned only if all nodes report this.',
    fix: [{ text: 'Before you provision anything, run', command: preflight('status') }],
  },
  RP4002: {
    name: 'notMetadataLeader',
    title: 'not the metadata leader',
    kind: 'error-reply',
    meaning: 'This metadata server is not the leader. It returned the address of the leader.',
    fix: ['No action needed. Reads are sent to the leader.'],
  },
  RP4003: {
    name: 'noMetadataLeader',
    title: 'no metadata leader',
    kind: 'error-reply',
    meaning:
      'This metadata server does not know a leader. An election is in progress, or the quorum is lost.',
    fix: [
      'If this lasts longer than a few seconds, start the metadata servers that are down. Do not provision.',
    ],
  },
  RP4004: {
    name: 'serviceNotReady',
    title: 'service not ready',
    kind: 'error-reply',
    meaning: 'The node is up, but the role that provides this service has not started yet.',
    fix: [{ text: 'Wait. To see what the node is waiting for, run', command: preflight('status') }],
  },
  RP4005: {
    name: 'metadataLeaderNotReady',
    title: 'metadata leader not ready for reads',
    kind: 'error-reply',
    meaning: 'The metadata leader was just elected and has not committed an entry in its term yet.',
    fix: ['Try again after a second.'],
  },
  RP4006: {
    name: 'metadataLeadershipLost',
    title: 'metadata leadership lost',
    kind: 'error-reply',
    meaning: 'The metadata leader stepped down while it processed the request.',
    fix: ['Try again. If the error persists, check the network between the metadata servers.'],
  },
  RP4007: {
    name: 'notStoreMember',
    title: 'not a member of the metadata store',
    kind: 'error-reply',
    meaning: 'The node runs a metadata server on standby. It is not a member of the metadata store.',
    fix: ['No action is needed.'],
  },
  RP4008: {
    name: 'metadataServerStopped',
    title: 'metadata server stopped',
    kind: 'error-reply',
    meaning: 'The metadata server on this node was shut down or panicked.',
    fix: ['Check the log of the node.'],
  },
  RP4009: {
    name: 'differentCluster',
    title: 'different cluster',
    kind: 'error-reply',
    meaning: 'The node belongs to a cluster with a different name or fingerprint.',
    fix: ['Check which cluster the address belongs to. Do not provision.'],
  },
  RP4010: {
    name: 'noMetadataServerConfigured',
    title: 'no metadata server configured',
    kind: 'error-reply',
    meaning: 'The node has no metadata server addresses.',
    fix: ['Set metadata-client.addresses in the configuration of the node.'],
  },
  RP4011: {
    name: 'peerUnreachable',
    title: 'node cannot reach a peer',
    kind: 'error-reply',
    meaning: 'The node is up, but it could not connect to another node that it needed.',
    fix: ['Check the peer that the message names, then the network between the two nodes.'],
  },
  RP4012: {
    name: 'peerSilent',
    title: 'peer stopped answering the node',
    kind: 'error-reply',
    meaning:
      'The node lost its connection to another node, because the peer hangs or its network is interrupted.',
    fix: ['Check the peer that the message names. Metadata calls recover after a new leader is elected.'],
  },
  RP4015: {
    name: 'noSuchMetadataKey',
    title: 'no such metadata key',
    kind: 'error-reply',
    meaning: 'The metadata store does not contain this key.',
    fix: [
      {
        text: 'The keys schema_registry and rule_book do not exist until they are first used. To list all keys, run',
        command: preflight('metadata', 'list'),
      },
    ],
  },
  RP4099: {
    name: 'restateError',
    title: 'Restate error',
    kind: 'error-reply',
    meaning: 'The node returned a Restate error that restate-preflight does not know.',
    fix: [
      'Read the error message of the node. If the node is healthy, report the message to restate-preflight.',
    ],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
