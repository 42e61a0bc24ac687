import { Client, credentials, type ServiceError } from '@grpc/grpc-js'
import type { Rpc } from '@restate-preflight/wire'

const connected = async <Result>(
  address: string,
  use: (client: Client) => Promise<Result>,
): Promise<Result> => {
  const client = new Client(new URL(address).host, credentials.createInsecure())
  try {
    return await use(client)
  } finally {
    client.close()
  }
}

const deadline = (): { readonly deadline: number } => ({ deadline: Date.now() + 5_000 })

/** A call with one answer. */
export const call = <Request, Response>(
  address: string,
  { path, serialize, deserialize }: Rpc<Request, Response>,
  request: Request,
): Promise<Response> =>
  connected(address, (client) => {
    const answer = Promise.withResolvers<Response>()
    client.makeUnaryRequest<Request, Response>(
      path,
      (message) => Buffer.from(serialize(message)),
      (bytes) => deserialize(bytes),
      request,
      deadline(),
      (error, response) =>
        error === null && response !== undefined
          ? answer.resolve(response)
          : answer.reject(error ?? new Error('nothing')),
    )
    return answer.promise
  })

/** A call with as many answers as there are. */
export const stream = <Request, Response>(
  address: string,
  { path, serialize, deserialize }: Rpc<Request, Response>,
  request: Request,
): Promise<readonly Response[]> =>
  connected(address, (client) =>
    all<Response>(
      client.makeServerStreamRequest<Request, Response>(
        path,
        (message) => Buffer.from(serialize(message)),
        (bytes) => deserialize(bytes),
        request,
        deadline(),
      ),
    ),
  )

const all = async <Message>(answers: AsyncIterable<unknown>): Promise<readonly Message[]> => {
  const messages: Message[] = []
  for await (const message of answers) messages.push(message as Message)
  return messages
}

/** How a call ends that is not answered. */
export const failureOf = (outcome: Promise<unknown>): Promise<{ code: number; details: string }> =>
  outcome.then(
    () => ({ code: 0, details: '' }),
    (error: ServiceError) => ({ code: error.code, details: error.details }),
  )
