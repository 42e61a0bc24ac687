import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { Client, credentials } from '@grpc/grpc-js'
import type { StoredValue } from './types.ts'

const deadlineMs = 10_000
const noPrecondition = new BinaryWriter().tag(1, 0).uint32(1).finish()

/** Reads a value of the metadata store as stored; undefined if the key does not exist. */
export async function getMetadata(address: string, key: string): Promise<StoredValue | undefined> {
  const reply = fieldsOf(await call(address, 'Get', new BinaryWriter().tag(1, 2).string(key).finish()))
  const value = reply.get(1)
  if (!(value instanceof Uint8Array)) return undefined
  const fields = fieldsOf(value)
  const [version, bytes] = [fields.get(1), fields.get(2)]
  const number = version instanceof Uint8Array ? fieldsOf(version).get(1) : undefined
  return {
    version: typeof number === 'number' ? number : 0,
    bytes: bytes instanceof Uint8Array ? bytes : new Uint8Array(),
  }
}

/**
 * Writes any bytes with any version, without the checks of restatectl. For tests that damage their own cluster: the address must be on this
 * machine.
 */
export async function putMetadata(address: string, key: string, value: StoredValue): Promise<void> {
  if (new URL(address).hostname !== '127.0.0.1') throw new Error(`${address} is not on this machine`)
  const version = new BinaryWriter().tag(1, 0).uint32(value.version).finish()
  const versioned = new BinaryWriter().tag(1, 2).bytes(version).tag(2, 2).bytes(value.bytes).finish()
  const request = new BinaryWriter().tag(1, 2).string(key).tag(2, 2).bytes(versioned).tag(3, 2)
  await call(address, 'Put', request.bytes(noPrecondition).finish())
}

/** Deletes a key, which restatectl cannot do. The address must be on this machine. */
export async function deleteMetadata(address: string, key: string): Promise<void> {
  if (new URL(address).hostname !== '127.0.0.1') throw new Error(`${address} is not on this machine`)
  const request = new BinaryWriter().tag(1, 2).string(key).tag(2, 2)
  await call(address, 'Delete', request.bytes(noPrecondition).finish())
}

const call = async (address: string, method: string, message: Uint8Array): Promise<Uint8Array> => {
  const client = new Client(new URL(address).host, credentials.createInsecure())
  try {
    return await new Promise((resolve, reject) => {
      client.makeUnaryRequest(
        `/restate.metadata_proxy_svc.MetadataProxySvc/${method}`,
        (request: Uint8Array) => Buffer.from(request),
        (reply) => new Uint8Array(reply),
        message,
        { deadline: Date.now() + deadlineMs },
        (error, reply) =>
          error === null
            ? resolve(reply ?? new Uint8Array())
            : reject(new Error(`${method} at ${address}`, { cause: error })),
      )
    })
  } finally {
    client.close()
  }
}

/** The fields of a message: numbers and bytes are all that these messages use. */
const fieldsOf = (message: Uint8Array): ReadonlyMap<number, number | Uint8Array> => {
  const reader = new BinaryReader(message)
  const fields = new Map<number, number | Uint8Array>()
  while (reader.pos < reader.len) {
    const [field, type] = reader.tag()
    if (type === WireType.Varint) fields.set(field, reader.uint32())
    else if (type === WireType.LengthDelimited) fields.set(field, reader.bytes())
    else reader.skip(type)
  }
  return fields
}
