import { BinaryReader, BinaryWriter, getTextEncoding } from '@bufbuild/protobuf/wire'
import { Empty } from './gen/google/protobuf/empty.ts'
import * as clusterCtrl from './gen/restate/cluster_ctrl_svc.ts'
import * as metadataProxy from './gen/restate/metadata_proxy_svc.ts'
import * as metadataServer from './gen/restate/metadata_server_svc.ts'
import * as nodeCtl from './gen/restate/node_ctl_svc.ts'
import type { FitsInMemory } from './metadata/flex-budget.ts'
import { queryNameOf, queries, type QueryName } from './query/queries.ts'

/** The cost of a call: an answer from the memory of the node, or a quorum of the metadata store. No call changes anything. */
export type RpcEffect = 'local-read' | 'linearizable-read'

/** The definition of an RPC for a gRPC client. */
export interface Rpc<Request, Response> {
  /** Full service name, for example `restate.node_ctl_svc.NodeCtlSvc`. */
  readonly service: string
  /** For example `GetIdent`. */
  readonly method: string
  /** The HTTP/2 path, `/service/method`. */
  readonly path: string
  readonly effect: RpcEffect
  /** Encodes a request. */
  readonly serialize: (request: Request) => Uint8Array
  /** Decodes a response. Throws on bytes that are not protobuf, or if `fitsInMemory` is false for the bytes that it would take. */
  readonly deserialize: (bytes: Uint8Array, fitsInMemory?: (bytes: number) => boolean) => Response
  /** Decodes a request, for simulated nodes. Throws as `deserialize` does. */
  readonly deserializeRequest: (bytes: Uint8Array) => Request
  /** Encodes a response, for simulated nodes. */
  readonly serializeResponse: (response: Fields<Response>) => Uint8Array
}

/** The result of `rpc.deserialize`. */
export type ResponseOf<R> = R extends Rpc<infer _Request, infer Response> ? Response : never

/** The generated functions for a message. */
interface MessageCodec<T> {
  encode(message: T, writer?: BinaryWriter): BinaryWriter
  decode(input: BinaryReader | Uint8Array, length?: number): T
}

/** A message without the fields that only decoding adds. */
type Fields<T> = Omit<T, '_unknownFields'>

/** The generated decoders ignore the rest after an invalid tag, and accept text that is not UTF-8. This function rejects both. */
const decodeWhole = <A>(codec: MessageCodec<A>, bytes: Uint8Array, fits?: FitsInMemory): A => {
  const reader = new BinaryReader(bytes, (text) => getTextEncoding().decodeUtf8(text, true))
  if (fits?.(bytes.length * bytesPerNumber) === false) limitMemory(reader, fits)
  const message = codec.decode(reader)
  if (reader.pos !== reader.len) throw new Error(`not protobuf from byte ${reader.pos}`)
  return message
}

/** An empty message is a tag and a length, and becomes an object with all its fields. */
const bytesPerNumber = 100

/** The decoders read each tag and each length with `uint32`. */
const limitMemory = (reader: BinaryReader, fits: FitsInMemory): void => {
  const read = reader.uint32.bind(reader)
  let numbers = 0
  reader.uint32 = () => {
    if (!fits(++numbers * bytesPerNumber)) throw new Error('too large for the memory of this process')
    return read()
  }
}

/** Describes the methods of a service. */
const serviceOf =
  (service: string) =>
  <Q, A>(
    method: string,
    effect: RpcEffect,
    request: MessageCodec<Q>,
    response: MessageCodec<A>,
  ): Rpc<Fields<Q>, A> => ({
    service,
    method,
    path: `/${service}/${method}`,
    effect,
    serialize: (message) => request.encode(message as Q, new BinaryWriter()).finish(),
    deserialize: (bytes, fits) => decodeWhole(response, bytes, fits),
    deserializeRequest: (bytes) => decodeWhole(request, bytes),
    serializeResponse: (message) => response.encode(message as A, new BinaryWriter()).finish(),
  })

const nodeCtlSvc = serviceOf('restate.node_ctl_svc.NodeCtlSvc')
const metadataProxySvc = serviceOf('restate.metadata_proxy_svc.MetadataProxySvc')
const metadataServerSvc = serviceOf('restate.metadata_server_svc.MetadataServerSvc')
const clusterCtrlSvc = serviceOf('restate.cluster_ctrl.ClusterCtrlSvc')

const queryText = clusterCtrlSvc('Query', 'local-read', clusterCtrl.QueryRequest, clusterCtrl.QueryResponse)

/**
 * A predefined query by name. An admin node answers with several messages. Only the texts in `queries` can be sent, and
 * `deserializeRequest` throws on others.
 */
const query: Rpc<QueryName, clusterCtrl.QueryResponse> = {
  ...queryText,
  serialize: (name) => queryText.serialize({ query: queries[name] }),
  deserializeRequest: (bytes) => queryNameOf(queryText.deserializeRequest(bytes).query),
}

/** All RPCs that are used. They only read; `rpc.test.ts` contains the list. */
export const rpcs = {
  /** Status, roles and cache versions of a node. Available on every node, even before provisioning. */
  getIdent: nodeCtlSvc('GetIdent', 'local-read', Empty, nodeCtl.IdentResponse),
  /** A value in the metadata cache of a node. */
  getMetadata: nodeCtlSvc(
    'GetMetadata',
    'local-read',
    nodeCtl.GetMetadataRequest,
    nodeCtl.GetMetadataResponse,
  ),

  /** Reads a key of the metadata store, linearizable, through any node. The answer has no value if the key does not exist. */
  proxyGet: metadataProxySvc('Get', 'linearizable-read', metadataProxy.GetRequest, metadataProxy.GetResponse),
  /** Only the version. */
  proxyGetVersion: metadataProxySvc(
    'GetVersion',
    'linearizable-read',
    metadataProxy.GetRequest,
    metadataProxy.GetVersionResponse,
  ),

  /** The Raft group as seen by a metadata server, up to 5 s old. */
  metadataServerStatus: metadataServerSvc('Status', 'local-read', Empty, metadataServer.StatusResponse),
  /** Reads a key of the metadata store from the Raft leader itself. */
  metadataServerGet: metadataServerSvc(
    'Get',
    'linearizable-read',
    metadataServer.GetRequest,
    metadataServer.GetResponse,
  ),
  /** Only the version. */
  metadataServerGetVersion: metadataServerSvc(
    'GetVersion',
    'linearizable-read',
    metadataServer.GetRequest,
    metadataServer.GetVersionResponse,
  ),

  /** All nodes and partition processors, as seen by an admin node. */
  getClusterState: clusterCtrlSvc(
    'GetClusterState',
    'local-read',
    clusterCtrl.ClusterStateRequest,
    clusterCtrl.ClusterStateResponse,
  ),
  /** The trim point of a log. The admin node asks the log servers. */
  describeLog: clusterCtrlSvc(
    'DescribeLog',
    'linearizable-read',
    clusterCtrl.DescribeLogRequest,
    clusterCtrl.DescribeLogResponse,
  ),
  query,
} as const
