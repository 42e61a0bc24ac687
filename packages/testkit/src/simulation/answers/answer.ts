/** The response of a node to a request. */
export type NodeResponse<Message> =
  | { readonly kind: 'messages'; readonly messages: readonly Message[] }
  | GrpcRefusal
  /** The node accepts the request but never answers. */
  | { readonly kind: 'silence' }

export interface GrpcRefusal {
  readonly kind: 'refusal'
  /** The gRPC status code. */
  readonly status: number
  readonly details: string
  readonly trailers?: Readonly<Record<string, string>>
}

/** The answer to a unary RPC, which has exactly one message. */
export const message = <Message>(value: Message): NodeResponse<Message> => messagesResponse([value])

export const messagesResponse = <Message>(values: readonly Message[]): NodeResponse<Message> => ({
  kind: 'messages',
  messages: values,
})

export const refusal = (
  status: number,
  details: string,
  trailers?: GrpcRefusal['trailers'],
): GrpcRefusal => ({
  kind: 'refusal',
  status,
  details,
  ...(trailers !== undefined && { trailers }),
})

export const silence = { kind: 'silence' } as const

/** gRPC status codes that Restate uses. */
export const codes = {
  invalidArgument: 3,
  notFound: 5,
  permissionDenied: 7,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
} as const
