import { Metadata, Server, type ServerWritableStream } from '@grpc/grpc-js'
import { messageOf } from '@restate-preflight/core/host'
import { codes, type NodeResponse, refusal } from '../answers/answer.ts'

/** Answers the encoded request of an RPC. */
export type RpcHandler = (path: string, request: Uint8Array) => NodeResponse<Uint8Array>

type Call = ServerWritableStream<Uint8Array, Uint8Array>

/** A server for the RPCs with these paths. It does not listen on a port. */
export const createGrpcServer = (paths: readonly string[], handler: RpcHandler, now: () => Date): Server => {
  const server = new Server({ 'grpc.enable_channelz': 0 })
  const handle = (call: Call): void => respond(call, answerOf(handler, call), now())
  // On the wire, a unary response is a stream with one message.
  for (const path of paths) server.register(path, handle, asBuffer, asBuffer, 'serverStream')
  return server
}

/** An invalid request, or an error in the handler, ends the call but not the process. */
const answerOf = (handler: RpcHandler, call: Call): NodeResponse<Uint8Array> => {
  try {
    return handler(call.getPath(), call.request)
  } catch (error) {
    return refusal(codes.internal, messageOf(error))
  }
}

const respond = (call: Call, answer: NodeResponse<Uint8Array>, now: Date): void => {
  if (answer.kind === 'silence') return
  if (answer.kind === 'refusal') {
    const metadata = new Metadata()
    for (const [name, value] of Object.entries(answer.trailers ?? {})) metadata.set(name, value)
    call.emit('error', { code: answer.status, details: answer.details, metadata })
    return
  }
  const headers = new Metadata()
  headers.set('date', now.toUTCString())
  call.sendMetadata(headers)
  for (const message of answer.messages) call.write(message)
  call.end()
}

/** Does not copy the bytes, because a message can be as large as 17 MB. */
const asBuffer = ({ buffer, byteOffset, byteLength }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength)
