import { MetadataKind, rpcs, type ResponseOf, type Rpc } from '@restate-preflight/wire'
import { isAlive } from '../model/questions.ts'
import type { ClusterModel, NodeModel } from '../model/state.ts'
import { codes, message, messagesResponse, type NodeResponse, refusal } from './answer.ts'
import { clusterStateOf } from './cluster-state.ts'
import { identResponseOf } from './ident.ts'
import { encodeMetadataValue, logsBody, nodesBody, placeholders, tableBody } from './metadata-values.ts'
import { statusOf } from './metadata-server.ts'
import { queryResponseOf } from './query.ts'
import { asked, throughProxy, type StoreAccess } from './store-access.ts'
import type { Encoder } from './stored-value.ts'

/** The input for an answer. */
export interface AnswerInput {
  readonly model: ClusterModel
  readonly node: NodeModel
  readonly encoder: Encoder
  /** The Unix time (ms) at time 0 of the model. */
  readonly epochMs: number
  /** Number of store requests that the node has forwarded before. */
  readonly attempt: number
  readonly ingressPort: number
  readonly adminPort?: number | undefined
}

export interface ServedRpc {
  readonly path: string
  readonly service: string
  /** Converts a request to an answer. Pure. */
  readonly answer: (request: Uint8Array, asked: AnswerInput) => NodeResponse<Uint8Array>
}

/** The nodes mostly cache the same large values, so each one is encoded into a reply only once. */
const replies = new WeakMap<Uint8Array, Uint8Array>()

const cachedReply = (encoded: Uint8Array): Uint8Array =>
  replies.getOrInsertComputed(encoded, () => rpcs.getMetadata.serializeResponse({ encoded }))

const served = <Request, Response>(
  rpc: Rpc<Request, Response>,
  answer: (request: Request, asked: AnswerInput) => NodeResponse<Omit<Response, '_unknownFields'>>,
): ServedRpc => ({
  path: rpc.path,
  service: rpc.service,
  answer: (bytes, context) => {
    const given = answer(rpc.deserializeRequest(bytes), context)
    return given.kind === 'messages' ? messagesResponse(given.messages.map(rpc.serializeResponse)) : given
  },
})

/** Rejected until the admin role has started. */
const ofAdmin = <Request, Response>(
  rpc: Rpc<Request, Response>,
  answer: (request: Request, asked: AnswerInput) => NodeResponse<Omit<Response, '_unknownFields'>>,
): ServedRpc =>
  served(rpc, (request, context) =>
    isAlive(context.node) ? answer(request, context) : refusal(codes.unavailable, 'svc is not ready yet'),
  )

const read = <Response>(access: StoreAccess, value: () => Response): NodeResponse<Response> =>
  access.kind === 'granted' ? message(value()) : access

const valueOf = (key: string, { model, encoder }: AnswerInput): ResponseOf<typeof rpcs.proxyGet> => {
  const found = encoder.stored(model, key)
  return found === undefined ? {} : { value: { version: { value: found.version }, bytes: found.bytes } }
}

const versionOf = (key: string, { model, encoder }: AnswerInput): ResponseOf<typeof rpcs.proxyGetVersion> => {
  const found = encoder.stored(model, key)
  return found === undefined ? {} : { version: { value: found.version } }
}

const forwarded = ({ model, node, attempt }: AnswerInput): StoreAccess => throughProxy(model, node, attempt)

const cached = (kind: MetadataKind, { node: { cache }, encoder }: AnswerInput): Uint8Array | undefined => {
  switch (kind) {
    case MetadataKind.NODES_CONFIGURATION:
      return cache.nodes === null ? placeholderOf('nodes') : encoder.encoded(cache.nodes, nodesBody)
    case MetadataKind.PARTITION_TABLE:
      return cache.table === null ? placeholderOf('table') : encoder.encoded(cache.table, tableBody)
    case MetadataKind.LOGS:
      return cache.logs === null ? placeholderOf('logs') : encoder.encoded(cache.logs, logsBody)
    case MetadataKind.SCHEMA:
      return placeholderOf('schema')
    default:
      return undefined
  }
}

const placeholderOf = (kind: keyof typeof placeholders): Uint8Array => encodeMetadataValue(placeholders[kind])

/** A request that names a cluster is rejected by nodes of other clusters. */
const identityMismatch = (
  request: { readonly clusterFingerprint: bigint; readonly clusterName?: string | undefined },
  { model: { settings } }: AnswerInput,
): NodeResponse<never> | undefined => {
  const { clusterFingerprint: fingerprint, clusterName: name } = request
  const reject = 'rejecting request because it seems to target a different cluster: cluster'
  if (name !== undefined && name !== settings.clusterName) {
    return refusal(
      codes.permissionDenied,
      `${reject} name mismatch: expected ${settings.clusterName}, got ${name}`,
    )
  }
  return fingerprint !== 0n && fingerprint !== settings.fingerprint
    ? refusal(
        codes.permissionDenied,
        `${reject} fingerprint mismatch: expected ${settings.fingerprint}, got ${fingerprint}`,
      )
    : undefined
}

/** All supported RPCs. Others return UNIMPLEMENTED. */
export const services: readonly ServedRpc[] = [
  served(rpcs.getIdent, (_, { model, node, ingressPort, adminPort }) =>
    message(identResponseOf(model, node, ingressPort, adminPort)),
  ),
  {
    path: rpcs.getMetadata.path,
    service: rpcs.getMetadata.service,
    answer: (request, context) => {
      const encoded = cached(rpcs.getMetadata.deserializeRequest(request).kind, context)
      return encoded === undefined
        ? refusal(codes.invalidArgument, 'unknown metadata kind')
        : message(cachedReply(encoded))
    },
  },
  served(rpcs.proxyGet, ({ key }, context) => read(forwarded(context), () => valueOf(key, context))),
  served(rpcs.proxyGetVersion, ({ key }, context) => read(forwarded(context), () => versionOf(key, context))),
  served(rpcs.metadataServerStatus, (_, { model, node, epochMs }) => message(statusOf(model, node, epochMs))),
  served(
    rpcs.metadataServerGet,
    (request, context) =>
      identityMismatch(request, context) ??
      read(asked(context.model, context.node), () => valueOf(request.key, context)),
  ),
  served(
    rpcs.metadataServerGetVersion,
    (request, context) =>
      identityMismatch(request, context) ??
      read(asked(context.model, context.node), () => versionOf(request.key, context)),
  ),
  ofAdmin(rpcs.getClusterState, (_, { model, node, epochMs }) =>
    message({ clusterState: clusterStateOf(model, node, epochMs) }),
  ),
  // Nothing is ever trimmed.
  ofAdmin(rpcs.describeLog, () => message({ trimPoint: 0n })),
  ofAdmin(rpcs.query, (name, { model, node }) => queryResponseOf(name, model, node)),
]
